package io.gantry.control.services.ecr.store;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.LogAccess;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.content.ContentStore;
import io.gantry.control.aws.core.Content;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Token;
import io.gantry.control.services.ecr.core.EcrState;
import io.gantry.control.services.ecr.core.ImageCommands;
import io.gantry.control.services.ecr.core.Layer;
import io.gantry.control.services.ecr.core.Manifest;
import io.gantry.control.services.ecr.core.RepositoryId;
import io.gantry.control.services.ecr.core.RepositoryRow;
import io.gantry.control.services.ecr.core.StoredImage;
import io.gantry.control.services.ecr.document.ManifestParser;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A repository that a request is authorized for. Errors have the codes of the ECR API.
 *
 * @param state of the repository's account and region when the request began
 */
public record OpenRepository(
        NodeContext node,
        RepositoryId id,
        Resource<RepositoryRow> row,
        State state,
        ContentStore contents,
        @Nullable Token call) {
    private static final Pattern TAG = Pattern.compile("[a-zA-Z0-9_][a-zA-Z0-9._-]{0,299}");

    /** What {@link #putImage} stored; {@code changed} is false if it was there already. */
    public record Put(String digest, Manifest manifest, boolean changed) {}

    public String name() {
        return id.name();
    }

    /** The image of a digest or tag, or null. */
    public @Nullable StoredImage image(String reference) {
        return EcrState.image(state, name(), reference);
    }

    public @Nullable Layer layer(String digest) {
        return state.get(EcrState.LAYERS, EcrState.key(name(), digest));
    }

    /** The layer, unless its bytes are lost: then a client must upload it again. */
    public @Nullable Layer availableLayer(String digest) {
        Layer layer = layer(digest);
        return layer == null || contents.isLost(layer.parts()) ? null : layer;
    }

    /** Whether the bytes of an image's manifest are lost. */
    public boolean isLost(StoredImage image) {
        return contents.isLost(List.of(image.content()));
    }

    /** Commits a command in the repository's account and region; throws the error of a rejection. */
    public Reply commit(Command command) {
        return accepted(submit(command));
    }

    private Reply submit(Command command) {
        boolean home = node.replica().state().isHome(id.region());
        // Each command has its own timeout, as a transfer may precede it.
        var target = new LogAccess.Target(
                home ? node.commands() : node.commands().within(id.region()),
                home ? node.replica() : node.replica().in(id.region()),
                node.clock(),
                node.waiting(),
                LogAccess.DEFAULT_TIMEOUT,
                AwsErrors::unavailable);
        return LogAccess.writing(target, call).commit(command);
    }

    private static Reply accepted(Reply reply) {
        return switch (reply) {
            case Reply.Rejected rejected -> throw AwsErrors.of(rejected);
            case Reply.Refused refused -> throw AwsErrors.unavailable(refused.message());
            default -> reply;
        };
    }

    /** Validates and stores a manifest; {@code expected} is the digest that the client states. */
    public Put putImage(byte[] bytes, @Nullable String tag, @Nullable String expected) throws IOException {
        if (tag != null && !TAG.matcher(tag).matches()) {
            throw AwsErrors.of("InvalidParameterException", "A tag must match " + TAG.pattern());
        }
        if (bytes.length > Manifest.MAX_BYTES) {
            throw AwsErrors.of(
                    413,
                    "InvalidParameterException",
                    "A manifest can have at most %d bytes".formatted(Manifest.MAX_BYTES));
        }
        MessageDigest hash = Digests.start();
        hash.update(bytes);
        String digest = Digests.finish(hash);
        if (expected != null && !expected.equals(digest)) {
            throw AwsErrors.of(
                    "ImageDigestDoesNotMatchException",
                    "The manifest has the digest %s, not %s".formatted(digest, expected));
        }
        Manifest manifest;
        try {
            manifest = ManifestParser.parse(new String(bytes, StandardCharsets.UTF_8));
        } catch (IllegalArgumentException invalid) {
            throw AwsErrors.of("InvalidParameterException", "The manifest is invalid: " + invalid.getMessage());
        }
        StoredImage stored = image(digest);
        boolean restored = stored != null && isLost(stored);
        if (stored != null && restored) {
            contents.restore(stored.content(), bytes);
        }
        Content content = contents.write(new ByteArrayInputStream(bytes));
        Reply reply = submit(new ImageCommands.PutImage(name(), digest, content, manifest, tag));
        boolean exists =
                reply instanceof Reply.Rejected rejected && rejected.code().equals(ImageCommands.ALREADY_EXISTS);
        if (!exists) {
            accepted(reply);
        }
        return new Put(digest, manifest, restored || !exists);
    }

    /** Copies a range of the concatenation of some parts. */
    public void read(List<Content> parts, long offset, long length, OutputStream out) throws IOException {
        contents.read(parts, offset, length, out);
    }
}
