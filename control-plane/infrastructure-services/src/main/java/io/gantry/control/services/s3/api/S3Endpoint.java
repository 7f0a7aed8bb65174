package io.gantry.control.services.s3.api;

import io.gantry.common.wire.HttpReply;
import io.gantry.common.wire.HttpRequest;
import io.gantry.common.wire.S3Payload;
import io.gantry.common.wire.S3Request;
import io.gantry.common.wire.S3Signer;
import io.gantry.common.wire.WireException;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.TransferEndpoint;
import io.gantry.control.aws.auth.Callers;
import io.gantry.control.kernel.state.FairShare;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.s3.core.BucketRow;
import io.gantry.control.services.s3.core.S3State;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** Receives all HTTP requests to S3, and streams the bodies of objects around the dispatcher. */
public final class S3Endpoint implements TransferEndpoint {

    /** An unsigned request to one of the node's own paths never addresses a bucket. */
    private static final Set<String> NODE_PATHS =
            Set.of("acs", "console", "discovery", "gantry", "healthz", "metrics", "readyz", "service", "status", "tcs");

    /** Objects share the console's origin, so a browser must not run them in it. */
    private static final Map<String, String> BROWSER_HEADERS =
            Map.of("Content-Security-Policy", "sandbox", "X-Content-Type-Options", "nosniff");

    private final DocumentBudget documents = new DocumentBudget();
    private final NodeContext node;
    private final Context context;
    private final List<String> hostNames;

    /**
     * Serves S3.
     *
     * @param hostNames the names under which clients reach the node, for virtual-hosted requests
     */
    public S3Endpoint(NodeContext node, Context context, List<String> hostNames) {
        this.node = node;
        this.context = context;
        this.hostNames = Stream.concat(Stream.of("localhost"), hostNames.stream())
                .map(name -> name.toLowerCase(Locale.ROOT))
                .toList();
    }

    @Override
    public boolean serves(HttpRequest head) {
        if (S3Request.isSignedForS3(head)) {
            // A bucket's rules must not open the node's own paths to other origins.
            return !head.method().equals(CorsRequest.PREFLIGHT)
                    || S3Request.hostBucket(head, hostNames) != null
                    || !NODE_PATHS.contains(firstSegment(head));
        }
        if (!S3Request.isAnonymous(head)) {
            return false;
        }
        String first = firstSegment(head);
        String bucket = Objects.requireNonNullElse(S3Request.hostBucket(head, hostNames), first);
        boolean unsignedCall = first.isEmpty() && head.method().equals("POST");
        return !unsignedCall && !NODE_PATHS.contains(first) && bucket(bucket) != null;
    }

    private static String firstSegment(HttpRequest head) {
        String[] path = head.path().split("/", 3);
        return path.length > 1 ? path[1] : "";
    }

    private @Nullable BucketRow bucket(String name) {
        return node.replica().state().get(S3State.BUCKETS).get(name);
    }

    private S3Request parse(HttpRequest head) {
        return new S3Request(head, S3Request.hostBucket(head, hostNames));
    }

    @Override
    public Reply answer(HttpRequest head, InputStream body) {
        try (DocumentBudget.Reader reader = documents.reader()) {
            return answer(head, body, reader);
        }
    }

    private Reply answer(HttpRequest head, InputStream body, DocumentBudget.Reader reader) {
        S3Request request;
        S3Signer signer;
        Transfer transfer;
        byte[] document;
        String account;
        try {
            request = parse(head);
            if (head.method().equals(CorsRequest.PREFLIGHT)) {
                return preflight(head, request);
            }
            signer = S3Request.isAnonymous(head)
                    ? S3Signer.ANONYMOUS
                    : context.authentication().authenticateS3(head);
            State root = node.replica().state();
            account = Callers.shareOf(root, signer.identity());
            transfer = new Transfer(S3Payload.of(request, body, signer.chunks()));
            document =
                    request.hasObjectBody() ? new byte[0] : reader.read(transfer.payload(), root.accounts(), account);
        } catch (IOException failure) {
            return failure(head, failure);
        } catch (RuntimeException rejected) {
            return reply(head, context.dispatcher().rejectS3(head, rejected), null, FairShare.NO_ACCOUNT);
        }
        HttpReply reply = transfer.run(() -> context.dispatcher().dispatchS3(request, document, signer.identity()));
        return reply(head, reply, reply.status() / 100 == 2 ? transfer.download() : null, account);
    }

    @Override
    public Reply failure(HttpRequest head, IOException cause) {
        return reply(head, context.dispatcher().rejectS3(head, Errors.of(cause)), null, FairShare.NO_ACCOUNT);
    }

    /** A preflight is never authenticated, not even that of a presigned URL. */
    private Reply preflight(HttpRequest head, S3Request request) {
        CorsRequest cors = CorsRequest.of(head);
        if (cors == null) {
            throw AwsErrors.of("BadRequest", "A preflight needs the header Origin.");
        }
        return Reply.of(200, cors.preflight(bucket(request.bucket()), request.key()), new byte[0]);
    }

    /** Errors get them too, or a page could not read why its request failed. */
    private Map<String, String> corsHeaders(HttpRequest head) {
        CorsRequest cors = CorsRequest.of(head);
        if (cors == null) {
            return Map.of();
        }
        try {
            BucketRow bucket = bucket(parse(head).bucket());
            return bucket == null ? Map.of() : cors.responseHeaders(bucket);
        } catch (AwsServiceException | WireException malformed) {
            return Map.of();
        }
    }

    private Reply reply(HttpRequest head, HttpReply reply, @Nullable ObjectRange download, String account) {
        if (reply.isNone()) {
            // An injected fault: a body that fails after its first byte closes the connection.
            return new Reply(500, Map.of(), 2, out -> {
                out.write(0);
                out.flush();
                throw new IOException("no answer");
            });
        }
        var headers = new HashMap<>(
                reply.with(BROWSER_HEADERS).with(corsHeaders(head)).headers());
        headers.remove("Content-Length");
        headers.put("Content-Type", reply.contentType());
        return download == null
                ? Reply.of(reply.status(), headers, reply.body())
                : new Reply(
                        reply.status(),
                        headers,
                        download.length(),
                        out -> download.writeTo(node.contents(account, account), out));
    }

    @Override
    public boolean isAwsApi() {
        return true;
    }
}
