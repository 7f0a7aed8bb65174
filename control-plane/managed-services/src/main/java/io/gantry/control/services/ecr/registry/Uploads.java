package io.gantry.control.services.ecr.registry;

import io.gantry.common.model.ImageReference;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.TransferEndpoint.Reply;
import io.gantry.control.aws.core.Content;
import io.gantry.control.services.ecr.core.EcrState;
import io.gantry.control.services.ecr.core.LayerCommands;
import io.gantry.control.services.ecr.core.Upload;
import io.gantry.control.services.ecr.store.Digests;
import io.gantry.control.services.ecr.store.OpenRepository;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.security.DigestInputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Receives layers, in one request or in chunks. Each acknowledged chunk is committed. */
final class Uploads {
    private static final Pattern CONTENT_RANGE = Pattern.compile("(?:bytes[ =])?([0-9]{1,18})-([0-9]{1,18})(?:/.*)?");

    private Uploads() {}

    /**
     * Begins an upload, or mounts a layer instead.
     *
     * @param source the repository to mount from; null if the caller cannot read one
     */
    static Reply start(Exchange exchange, @Nullable OpenRepository source) throws IOException {
        OpenRepository repository = exchange.repository();
        String mount = exchange.parameter("mount");
        if (mount != null
                && source != null
                && source.id().region().equals(repository.id().region())
                && source.availableLayer(mount) != null) {
            repository.commit(new LayerCommands.MountLayer(repository.name(), source.name(), mount));
            return created(exchange, mount);
        }
        String digest = exchange.parameter("digest") == null ? null : statedDigest(exchange);
        var upload =
                new Upload(repository.name(), repository.node().ids().uuid().toString(), List.of(), null, 0);
        repository.commit(new LayerCommands.StartUpload(upload.repository(), upload.id()));
        return digest == null ? progress(exchange, 202, upload) : complete(exchange, upload, digest);
    }

    static Reply status(Exchange exchange) {
        return progress(exchange, 204, require(exchange));
    }

    static Reply append(Exchange exchange) throws IOException {
        return progress(exchange, 202, receive(exchange, require(exchange)));
    }

    static Reply complete(Exchange exchange) throws IOException {
        return complete(exchange, require(exchange), statedDigest(exchange));
    }

    static Reply cancel(Exchange exchange) {
        Upload upload = require(exchange);
        exchange.repository().commit(new LayerCommands.CancelUpload(upload.repository(), upload.id()));
        return Replies.empty(204, Map.of());
    }

    private static Reply complete(Exchange exchange, Upload before, String stated) throws IOException {
        OpenRepository repository = exchange.repository();
        Upload upload = receive(exchange, before);
        String digest = upload.digest();
        if (digest == null) {
            MessageDigest hash = Digests.start();
            repository.read(
                    upload.parts(), 0, upload.size(), new DigestOutputStream(OutputStream.nullOutputStream(), hash));
            digest = Digests.finish(hash);
        }
        if (!digest.equals(stated)) {
            repository.commit(new LayerCommands.CancelUpload(upload.repository(), upload.id()));
            throw new RegistryError(
                    400, "DIGEST_INVALID", "The uploaded content has the digest %s, not %s".formatted(digest, stated));
        }
        repository.commit(new LayerCommands.CompleteUpload(upload.repository(), upload.id(), upload.size(), digest));
        return created(exchange, digest);
    }

    /** Appends the request's body, if it has one. */
    private static Upload receive(Exchange exchange, Upload upload) throws IOException {
        var body = new PushbackInputStream(exchange.body());
        int first = body.read();
        if (first < 0) {
            return upload;
        }
        body.unread(first);
        String header = exchange.head().header("content-range");
        Matcher range = header == null ? null : CONTENT_RANGE.matcher(header);
        if (range != null && !(range.matches() && Long.parseLong(range.group(1)) == upload.size())) {
            throw AwsErrors.of(LayerCommands.wrongOffset(upload));
        }
        MessageDigest hash = Digests.start();
        Content part = exchange.repository().contents().write(new DigestInputStream(body, hash));
        if (range != null && Long.parseLong(range.group(2)) != upload.size() + part.size() - 1) {
            throw new RegistryError(
                    400,
                    "SIZE_INVALID",
                    "The chunk has %d bytes, which does not match its Content-Range".formatted(part.size()));
        }
        String digest = Digests.finish(hash);
        exchange.repository()
                .commit(new LayerCommands.AppendPart(upload.repository(), upload.id(), upload.size(), part, digest));
        return upload.plus(part, digest, upload.expiresAtMillis());
    }

    private static String statedDigest(Exchange exchange) {
        String digest = exchange.parameter("digest");
        if (digest == null || !ImageReference.isDigest(digest)) {
            throw new RegistryError(
                    400, "DIGEST_INVALID", "The parameter digest must be sha256: and 64 lower-case hexadecimal digits");
        }
        return digest;
    }

    private static Upload require(Exchange exchange) {
        OpenRepository repository = exchange.repository();
        Upload upload = repository
                .state()
                .get(
                        EcrState.UPLOADS,
                        EcrState.key(repository.name(), exchange.route().reference()));
        if (upload == null) {
            throw AwsErrors.of(LayerCommands.uploadNotFound());
        }
        return upload;
    }

    private static Reply progress(Exchange exchange, int status, Upload upload) {
        return Replies.empty(
                status,
                Map.of(
                        "location",
                        exchange.route().sibling("blobs/uploads/" + upload.id()),
                        "docker-upload-uuid",
                        upload.id(),
                        "range",
                        "0-" + Math.max(0, upload.size() - 1)));
    }

    private static Reply created(Exchange exchange, String digest) {
        return Replies.created(exchange.route().sibling("blobs/" + digest), digest);
    }
}
