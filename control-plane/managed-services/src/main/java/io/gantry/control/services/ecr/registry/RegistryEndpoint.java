package io.gantry.control.services.ecr.registry;

import io.gantry.common.check.Check;
import io.gantry.common.model.EcrImage;
import io.gantry.common.wire.Caller;
import io.gantry.common.wire.Dispatcher;
import io.gantry.common.wire.HttpRequest;
import io.gantry.common.wire.Identity;
import io.gantry.common.wire.SigV4;
import io.gantry.common.wire.WireException;
import io.gantry.control.aws.TransferEndpoint;
import io.gantry.control.aws.auth.Callers;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecr.core.RepositoryId;
import io.gantry.control.services.ecr.store.OpenRepository;
import io.gantry.control.services.ecr.store.RegistryTokens;
import io.gantry.control.services.ecr.store.RepositoryAccess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.ecr.model.PutImageRequest;

/**
 * Authenticates, authorizes and routes the requests below {@code /v2/}.
 *
 * @param host of this node's public URL
 * @see <a href="https://github.com/opencontainers/distribution-spec/blob/main/spec.md">the OCI distribution
 *     specification</a>
 */
public record RegistryEndpoint(RepositoryAccess access, SigV4.Keys keys, String host, TransferEndpoint.Context context)
        implements TransferEndpoint {
    private static final String BASIC = "Basic ";

    @Override
    public boolean serves(HttpRequest head) {
        return head.path().startsWith("/v2/") || head.path().equals("/v2");
    }

    @Override
    public Reply answer(HttpRequest head, InputStream body) {
        long begun = access.node().clock().nanoTime();
        Route route = Route.parse(head.method(), head.path());
        Identity identity = null;
        RegistryError error = null;
        Reply reply = Replies.json(200, Map.of(), Map.of());
        try {
            if (head.path().equals(EcrImage.RESOLVE_PATH)) {
                identity = context.authentication().authenticate(head);
                reply = new ImageResolver(access, host).resolve(currentState(), head, identity);
            } else {
                identity = authenticate(head);
                if (route != null) {
                    reply = handle(head, body, route, Caller.of(identity, head));
                } else if (head.path().length() > "/v2/".length()) {
                    throw new RegistryError(404, "UNSUPPORTED", "The registry does not support this operation");
                }
            }
        } catch (RegistryError failure) {
            error = failure;
        } catch (AwsServiceException failure) {
            error = RegistryError.of(failure);
        } catch (WireException failure) {
            error = RegistryError.of(failure);
        } catch (IOException failure) {
            error = RegistryError.of(failure);
        }
        if (route != null) {
            observe(head, route, identity, error, begun);
        }
        return Replies.with(error == null ? reply : error.reply(), "docker-distribution-api-version", "registry/2.0");
    }

    @Override
    public Reply failure(HttpRequest head, IOException cause) {
        return RegistryError.of(cause).reply();
    }

    private State currentState() {
        return Callers.currentState(access.node().replica(), "this node may not know all images");
    }

    private Identity authenticate(HttpRequest head) {
        String header = head.header("authorization");
        if (header == null || !header.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
            throw new RegistryError(
                    401, "UNAUTHORIZED", "Log in as AWS with the password from 'aws ecr get-login-password'");
        }
        String login;
        try {
            login = new String(
                    Base64.getDecoder().decode(header.substring(BASIC.length()).strip()), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException notBase64) {
            login = "";
        }
        String user = RegistryTokens.USER + ':';
        if (!login.startsWith(user)) {
            throw new RegistryError(
                    401,
                    "UNAUTHORIZED",
                    "Log in as AWS, with a password from ecr:GetAuthorizationToken. A task does so with its execution role, unless it has repositoryCredentials");
        }
        Identity identity = RegistryTokens.verify(
                currentState(),
                login.substring(user.length()).strip(),
                access.node().clock().nowMillis());
        // A password ends with the long-term key that asked for it.
        if (identity == null || (identity.owner() != null && keys.find(identity.accessKey(), null) == null)) {
            throw new RegistryError(
                    401, "UNAUTHORIZED", "The authorization token is invalid or has expired. Log in again as AWS");
        }
        return identity;
    }

    private Reply handle(HttpRequest head, InputStream body, Route route, Caller caller) throws IOException {
        var exchange = new Exchange(head, body, route, open(caller, route.repository(), route.operation()));
        return switch (route.operation()) {
            case GET_MANIFEST -> Manifests.get(exchange);
            case PUT_MANIFEST -> Manifests.put(exchange);
            case DELETE_MANIFEST -> Manifests.delete(exchange);
            case LIST_TAGS -> Manifests.listTags(exchange);
            case CHECK_BLOB, GET_BLOB -> Downloads.get(exchange);
            case START_UPLOAD -> Uploads.start(exchange, mountSource(caller, exchange.parameter("from")));
            case GET_UPLOAD -> Uploads.status(exchange);
            case APPEND_UPLOAD -> Uploads.append(exchange);
            case CANCEL_UPLOAD -> Uploads.cancel(exchange);
            case COMPLETE_UPLOAD -> Uploads.complete(exchange);
        };
    }

    /** Authentication has waited for the read barrier. */
    private OpenRepository open(Caller caller, String path, Route.Operation operation) {
        State root = access.node().replica().state();
        return access.open(
                root,
                caller,
                RepositoryId.ofPath(Check.present(root.realm(), "realm").home(), path),
                operation.action,
                null);
    }

    /** A source that is missing or denied turns a mount into an upload. */
    private @Nullable OpenRepository mountSource(Caller caller, @Nullable String path) {
        try {
            return path == null ? null : open(caller, path, Route.Operation.GET_BLOB);
        } catch (AwsServiceException | WireException unreadable) {
            return null;
        }
    }

    /** Records the request in metrics, and in the audit log unless it is about a layer. */
    private void observe(
            HttpRequest head, Route route, @Nullable Identity identity, @Nullable RegistryError error, long begun) {
        String action = route.operation().action;
        context.observer()
                .answered(
                        "ecr",
                        action,
                        error == null ? "OK" : error.code,
                        access.node().clock().nanoTime() - begun);
        if (action.contains("Layer")) {
            return;
        }
        boolean byDigest = route.reference().contains(":");
        var input = PutImageRequest.builder().repositoryName(route.repository());
        if (route.operation() != Route.Operation.LIST_TAGS) {
            input.imageDigest(byDigest ? route.reference() : null).imageTag(byDigest ? null : route.reference());
        }
        context.observer()
                .answered(new Dispatcher.Answered(
                        access.node().ids().uuid().toString(),
                        "ecr",
                        action,
                        head,
                        identity,
                        input.build(),
                        null,
                        error == null ? null : new Dispatcher.Problem(error.code, error.getMessage())));
    }
}
