package io.gantry.control.services.s3.core;

import io.gantry.control.aws.core.Content;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Tx;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The commands that change objects. Each runs in the bucket's account and region. */
public final class ObjectCommands {
    private static final ObjectAttributes NO_ATTRIBUTES = new ObjectAttributes(Map.of(), Map.of(), Map.of());

    /** The If-Match and If-None-Match of a write. */
    public record Precondition(@Nullable String ifMatch, boolean ifAbsent) {
        public static final Precondition NONE = new Precondition(null, false);

        /** Null if it holds for a version, which may be missing. */
        public Reply.@Nullable Rejected validate(@Nullable ObjectRow version) {
            ObjectData data = version == null ? null : version.data();
            if (data == null) {
                return ifMatch == null ? null : S3State.NO_KEY;
            }
            return ifAbsent || (ifMatch != null && !data.matches(ifMatch)) ? S3State.PRECONDITION_FAILED : null;
        }
    }

    /**
     * Stores an object, and completes the upload that its data names.
     *
     * @param newVersionId used if versioning is enabled
     */
    public record Put(
            BucketRow.Ref bucket,
            String key,
            String newVersionId,
            ObjectData data,
            ObjectAttributes attributes,
            Precondition precondition)
            implements Command {}

    /** Replaces the tags of a version. */
    public record Tag(BucketRow.Ref bucket, ObjectKey position, Map<String, String> tags) implements Command {}

    /**
     * Deletes objects or versions.
     *
     * @param newVersionId of the delete markers, if versioning is enabled
     */
    public record Delete(BucketRow.Ref bucket, List<Deletion> deletions, String newVersionId) implements Command {}

    /**
     * One object or version to delete.
     *
     * @param ifSequence skips the deletion if the version was replaced, or became current, after it was planned
     */
    public record Deletion(
            String key,
            @Nullable String versionId,
            Precondition precondition,
            @Nullable Long ifSequence) {}

    private ObjectCommands() {}

    static Reply put(Tx tx, Put command) {
        BucketRow bucket = command.bucket.find(tx);
        if (bucket == null) {
            return S3State.NO_BUCKET;
        }
        Reply.Rejected rejection = command.precondition.validate(ObjectRow.find(tx, bucket.name(), command.key, null));
        if (rejection != null) {
            return rejection;
        }
        String uploadId = command.data.uploadId();
        if (uploadId != null) {
            Upload upload = tx.get(S3State.UPLOADS).get(Upload.position(bucket.name(), command.key, uploadId));
            if (upload == null) {
                return S3State.NO_UPLOAD;
            }
            Set<Content> uploaded = upload.parts(tx, 0)
                    .flatMap(part -> part.data().parts().stream())
                    .collect(Collectors.toSet());
            if (!uploaded.containsAll(command.data.parts())) {
                return S3State.INVALID_PART;
            }
            upload.remove(tx);
        } else if (!command.data.parts().stream().allMatch(content -> content.canCommit(tx))) {
            return S3State.CONTENT_EXPIRED;
        }
        addVersion(tx, bucket, command.key, command.newVersionId, command.data, command.attributes);
        return Reply.DONE;
    }

    private static void addVersion(
            Tx tx,
            BucketRow bucket,
            String key,
            String newVersionId,
            @Nullable ObjectData data,
            ObjectAttributes attributes) {
        String id = bucket.keepsVersions() ? newVersionId : ObjectRow.NULL_ID;
        ObjectRow latest = ObjectRow.find(tx, bucket.name(), key, null);
        long sequence =
                Math.max(tx.sequence(), latest == null ? 0 : latest.position().sequence() + 1);
        ObjectRow replaced = ObjectRow.find(tx, bucket.name(), key, id);
        if (replaced != null) {
            tx.remove(S3State.OBJECTS, replaced.position());
        }
        tx.put(
                S3State.OBJECTS,
                new ObjectRow(new ObjectKey(bucket.name(), key, sequence), id, tx.nowMillis(), data, attributes));
    }

    static Reply tag(Tx tx, Tag command) {
        ObjectRow version = tx.get(S3State.OBJECTS).get(command.position);
        if (version == null || command.bucket.find(tx) == null) {
            return S3State.NO_KEY;
        }
        var attributes = new ObjectAttributes(
                version.attributes().members(), version.attributes().metadata(), command.tags);
        tx.put(
                S3State.OBJECTS,
                new ObjectRow(
                        version.position(), version.versionId(), version.modifiedMillis(), version.data(), attributes));
        return Reply.DONE;
    }

    /** Lifecycle rules delete an object by its version id only while it is noncurrent. */
    private static boolean hasBecomeCurrent(Tx tx, Deletion deletion, ObjectRow version) {
        return deletion.versionId != null
                && version.data() != null
                && version.equals(ObjectRow.find(tx, version.position().bucket(), version.key(), null));
    }

    static Reply delete(Tx tx, Delete command) {
        BucketRow bucket = command.bucket.find(tx);
        if (bucket == null) {
            return S3State.NO_BUCKET;
        }
        for (Deletion deletion : command.deletions) {
            ObjectRow version = ObjectRow.find(tx, bucket.name(), deletion.key, deletion.versionId);
            Reply.Rejected rejection = deletion.precondition.validate(version);
            if (rejection != null) {
                return rejection;
            }
            if (deletion.ifSequence != null
                    && (version == null
                            || version.position().sequence() != deletion.ifSequence
                            || hasBecomeCurrent(tx, deletion, version))) {
                continue;
            }
            if (deletion.versionId == null && bucket.hasVersions()) {
                addVersion(tx, bucket, deletion.key, command.newVersionId, null, NO_ATTRIBUTES);
            } else if (version != null) {
                tx.remove(S3State.OBJECTS, version.position());
            }
        }
        return Reply.DONE;
    }
}
