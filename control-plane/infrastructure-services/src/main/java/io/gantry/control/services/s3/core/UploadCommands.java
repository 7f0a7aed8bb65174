package io.gantry.control.services.s3.core;

import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Tx;

/** The commands of multipart uploads; {@link ObjectCommands.Put} completes one. */
public final class UploadCommands {
    /** Begins an upload. */
    public record Create(BucketRow.Ref bucket, Upload upload) implements Command {}

    /** Adds or replaces a part. */
    public record PutPart(Upload.PartKey key, ObjectData data) implements Command {}

    /** Removes an upload with its parts. */
    public record Abort(ObjectKey upload) implements Command {}

    private UploadCommands() {}

    static Reply create(Tx tx, Create command) {
        if (command.bucket.find(tx) == null) {
            return S3State.NO_BUCKET;
        }
        if (tx.get(S3State.UPLOADS).get(command.upload.position()) != null) {
            return new Reply.Rejected("OperationAborted", "A conflicting operation is in progress. Please try again.");
        }
        tx.put(S3State.UPLOADS, command.upload);
        return Reply.DONE;
    }

    static Reply putPart(Tx tx, PutPart command) {
        if (tx.get(S3State.UPLOADS).get(command.key.upload()) == null) {
            return S3State.NO_UPLOAD;
        }
        if (!command.data.parts().stream().allMatch(content -> content.canCommit(tx))) {
            return S3State.CONTENT_EXPIRED;
        }
        tx.put(S3State.PARTS, new Upload.Part(command.key, tx.nowMillis(), command.data));
        return Reply.DONE;
    }

    static Reply abort(Tx tx, Abort command) {
        Upload upload = tx.get(S3State.UPLOADS).get(command.upload);
        if (upload == null) {
            return S3State.NO_UPLOAD;
        }
        upload.remove(tx);
        return Reply.DONE;
    }
}
