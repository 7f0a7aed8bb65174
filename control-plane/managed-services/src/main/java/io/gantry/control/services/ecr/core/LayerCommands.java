package io.gantry.control.services.ecr.core;

import static io.gantry.control.services.ecr.core.EcrState.LAYERS;
import static io.gantry.control.services.ecr.core.EcrState.REPOSITORIES;
import static io.gantry.control.services.ecr.core.EcrState.UPLOADS;
import static io.gantry.control.services.ecr.core.EcrState.key;

import io.gantry.common.check.Check;
import io.gantry.control.aws.core.Content;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Deadline;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Tx;
import java.time.Duration;
import java.util.List;

/** Uploads layers, and removes abandoned uploads and unused layers. */
public final class LayerCommands {
    private static final int MAX_PARTS = 4_200;

    /** How long an upload waits for its next part, and a new layer for its manifest. */
    private static final long UPLOAD_MILLIS = Duration.ofHours(24).toMillis();

    /** How long a layer outlives its last image: a running push may have found it present. */
    private static final long UNUSED_MILLIS = Duration.ofHours(1).toMillis();

    /** Begins an upload. */
    public record StartUpload(String repository, String id) implements Command {}

    /** Appends a part to an upload that has {@code offset} bytes; {@code digest} is the part's. */
    public record AppendPart(String repository, String id, long offset, Content part, String digest)
            implements Command {}

    /** Turns an upload into a layer; {@code digest} was verified for its first {@code size} bytes. */
    public record CompleteUpload(String repository, String id, long size, String digest) implements Command {}

    /** Discards an upload. */
    public record CancelUpload(String repository, String id) implements Command {}

    /** Adds a layer of another repository of the same registry, without copying its bytes. */
    public record MountLayer(String repository, String from, String digest) implements Command {}

    private enum Expiry implements Deadline.Kind {
        EXPIRE_LAYER_UPLOAD,
        REMOVE_UNUSED_LAYER
    }

    private LayerCommands() {}

    static void declare(Schema.Builder schema) {
        schema.command("ecr.startUpload", FeatureLevel.V2, StartUpload.class, LayerCommands::start)
                .command("ecr.appendPart", FeatureLevel.V2, AppendPart.class, LayerCommands::append)
                .command("ecr.completeUpload", FeatureLevel.V2, CompleteUpload.class, LayerCommands::complete)
                .command("ecr.cancelUpload", FeatureLevel.V2, CancelUpload.class, LayerCommands::cancel)
                .command("ecr.mountLayer", FeatureLevel.V2, MountLayer.class, LayerCommands::mount)
                .deadline(Expiry.EXPIRE_LAYER_UPLOAD, LayerCommands::expireUpload)
                .deadline(Expiry.REMOVE_UNUSED_LAYER, LayerCommands::removeIfUnused);
    }

    public static Rejected uploadNotFound() {
        return new Rejected(
                "UploadNotFoundException", "The upload does not exist in the repository; it may have expired");
    }

    public static Rejected layerNotFound(String digest) {
        return new Rejected(
                "LayersNotFoundException", "The layer %s does not exist in the repository".formatted(digest));
    }

    public static Rejected wrongOffset(Upload upload) {
        return new Rejected("InvalidLayerPartException", "The upload continues at byte " + upload.size());
    }

    private static Reply start(Tx tx, StartUpload command) {
        if (REPOSITORIES.find(tx, command.repository()) == null) {
            return REPOSITORIES.notFound(command.repository());
        }
        long expires = tx.nowMillis() + UPLOAD_MILLIS;
        tx.put(UPLOADS, new Upload(command.repository(), command.id(), List.of(), null, expires));
        tx.schedule(expires, Expiry.EXPIRE_LAYER_UPLOAD, key(command.repository(), command.id()));
        return Reply.DONE;
    }

    private static Reply append(Tx tx, AppendPart command) {
        Upload upload = tx.get(UPLOADS, key(command.repository(), command.id()));
        if (upload == null) {
            return uploadNotFound();
        }
        if (upload.size() != command.offset()) {
            return wrongOffset(upload);
        }
        if (upload.parts().size() >= MAX_PARTS) {
            return new Rejected(EcrState.LIMIT_EXCEEDED, "A layer can have at most %d parts".formatted(MAX_PARTS));
        }
        if (!command.part().canCommit(tx)) {
            return EcrState.staleContent();
        }
        tx.put(UPLOADS, upload.plus(command.part(), command.digest(), tx.nowMillis() + UPLOAD_MILLIS));
        return Reply.DONE;
    }

    private static Reply complete(Tx tx, CompleteUpload command) {
        String key = key(command.repository(), command.id());
        Upload upload = tx.get(UPLOADS, key);
        if (upload == null) {
            return uploadNotFound();
        }
        if (upload.size() != command.size()) {
            return wrongOffset(upload);
        }
        tx.remove(UPLOADS, key);
        return add(tx, command.repository(), command.digest(), upload.parts());
    }

    private static Reply cancel(Tx tx, CancelUpload command) {
        tx.remove(UPLOADS, key(command.repository(), command.id()));
        return Reply.DONE;
    }

    private static Reply mount(Tx tx, MountLayer command) {
        if (REPOSITORIES.find(tx, command.repository()) == null) {
            return REPOSITORIES.notFound(command.repository());
        }
        Layer source = tx.get(LAYERS, key(command.from(), command.digest()));
        return source == null
                ? layerNotFound(command.digest())
                : add(tx, command.repository(), command.digest(), source.parts());
    }

    /** A layer that exists gets the new bytes, so an upload repairs a corrupted one. */
    private static Reply add(Tx tx, String repository, String digest, List<Content> parts) {
        Layer old = tx.get(LAYERS, key(repository, digest));
        put(tx, new Layer(repository, digest, parts, old == null ? 0 : old.images(), tx.nowMillis() + UPLOAD_MILLIS));
        return Reply.DONE;
    }

    /** Counts an image that begins or ceases to use a layer. */
    static void count(Tx tx, String repository, String digest, int change) {
        Layer old = Check.present(tx.get(LAYERS, key(repository, digest)), digest);
        put(tx, new Layer(repository, digest, old.parts(), old.images() + change, tx.nowMillis() + UNUSED_MILLIS));
    }

    private static void put(Tx tx, Layer layer) {
        tx.put(LAYERS, layer);
        if (layer.images() == 0) {
            tx.schedule(layer.keepUntilMillis(), Expiry.REMOVE_UNUSED_LAYER, key(layer.repository(), layer.digest()));
        }
    }

    private static void expireUpload(Tx tx, String key) {
        Upload upload = tx.get(UPLOADS, key);
        if (upload != null && upload.expiresAtMillis() > tx.nowMillis()) {
            tx.schedule(upload.expiresAtMillis(), Expiry.EXPIRE_LAYER_UPLOAD, key);
        } else {
            tx.remove(UPLOADS, key);
        }
    }

    private static void removeIfUnused(Tx tx, String key) {
        Layer layer = tx.get(LAYERS, key);
        if (layer != null && layer.images() == 0 && layer.keepUntilMillis() <= tx.nowMillis()) {
            tx.remove(LAYERS, key);
        }
    }
}
