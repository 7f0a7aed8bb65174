package io.gantry.control.services.s3.api;

import io.gantry.common.wire.WireException;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.s3.core.BucketRow;
import io.gantry.control.services.s3.core.ObjectCommands;
import io.gantry.control.services.s3.core.ObjectRow;
import io.gantry.control.services.s3.core.S3State;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.s3.model.DeleteObjectRequest;
import software.amazon.awssdk.services.s3.model.DeleteObjectResponse;
import software.amazon.awssdk.services.s3.model.DeleteObjectsRequest;
import software.amazon.awssdk.services.s3.model.DeleteObjectsResponse;
import software.amazon.awssdk.services.s3.model.DeletedObject;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Error;

/** DeleteObject and DeleteObjects. */
final class ObjectDeletes {
    private static final int MAX_KEYS = 1_000;

    private ObjectDeletes() {}

    static void declare(S3Operations s3) {
        s3.write(DeleteObjectRequest.class, ObjectDeletes::deleteObject);
        s3.writeEachObject(DeleteObjectsRequest.class, ObjectDeletes::deleteMany)
                .action("s3:DeleteObject")
                .rejects("Delete.Objects.Size", "Delete.Objects.LastModifiedTime");
    }

    private static SdkPojo deleteObject(BucketCall call, DeleteObjectRequest request) {
        DeletedObject deleted = delete(call, List.of(deletion(request.key(), request.versionId(), request.ifMatch())))
                .getFirst();
        return DeleteObjectResponse.builder()
                .deleteMarker(deleted.deleteMarker())
                .versionId(request.versionId() != null ? request.versionId() : deleted.deleteMarkerVersionId())
                .build();
    }

    private static ObjectCommands.Deletion deletion(String key, @Nullable String versionId, @Nullable String ifMatch) {
        return new ObjectCommands.Deletion(key, versionId, new ObjectCommands.Precondition(ifMatch, false), null);
    }

    private static DeleteObjectsResponse deleteMany(BucketCall call, DeleteObjectsRequest request) {
        List<ObjectIdentifier> objects = request.delete().objects();
        Errors.require(
                !objects.isEmpty() && objects.size() <= MAX_KEYS,
                "MalformedXML",
                "A request can delete 1 to 1000 keys.");
        var deletions = new ArrayList<ObjectCommands.Deletion>();
        var errors = new ArrayList<S3Error>();
        for (ObjectIdentifier object : objects) {
            S3Operations.validateKey(object.key());

            ObjectCommands.Deletion deletion = deletion(object.key(), object.versionId(), object.eTag());
            Reply.Rejected rejection = validate(call, deletion);
            if (rejection == null) {
                deletions.add(deletion);
            } else {
                errors.add(S3Error.builder()
                        .key(object.key())
                        .versionId(object.versionId())
                        .code(rejection.code())
                        .message(rejection.message())
                        .build());
            }
        }
        List<DeletedObject> deleted = deletions.isEmpty() ? List.of() : delete(call, deletions);
        return DeleteObjectsResponse.builder()
                .errors(errors)
                .deleted(Boolean.TRUE.equals(request.delete().quiet()) ? List.of() : deleted)
                .build();
    }

    private static Reply.@Nullable Rejected validate(BucketCall call, ObjectCommands.Deletion deletion) {
        String bucket = call.bucket().name();
        try {
            call.require(
                    BucketCall.permission("s3:DeleteObject", bucket, deletion.key(), deletion.versionId()),
                    deletion.key(),
                    deletion.versionId());
        } catch (WireException denied) {
            return new Reply.Rejected("AccessDenied", String.valueOf(denied.getMessage()));
        }
        return deletion.precondition()
                .validate(ObjectRow.find(call.state(), bucket, deletion.key(), deletion.versionId()));
    }

    private static List<DeletedObject> delete(BucketCall call, List<ObjectCommands.Deletion> deletions) {
        BucketRow bucket = call.bucket();
        String markerId = call.newId();
        Set<ObjectCommands.Deletion> committed = commit(call, deletions, markerId);
        return deletions.stream()
                .map(deletion -> {
                    var deleted = DeletedObject.builder().key(deletion.key()).versionId(deletion.versionId());
                    ObjectRow before =
                            ObjectRow.find(call.state(), bucket.name(), deletion.key(), deletion.versionId());
                    if (!committed.contains(deletion)) {
                        return deleted.build();
                    }
                    if (deletion.versionId() == null && bucket.hasVersions()) {
                        deleted.deleteMarker(true)
                                .deleteMarkerVersionId(bucket.keepsVersions() ? markerId : ObjectRow.NULL_ID);
                    } else if (before != null && before.data() == null) {
                        deleted.deleteMarker(true).deleteMarkerVersionId(before.versionId());
                    }
                    return deleted.build();
                })
                .toList();
    }

    /** Returns those that were committed. At a limit, a key that has no object gets no delete marker. */
    private static Set<ObjectCommands.Deletion> commit(
            BucketCall call, List<ObjectCommands.Deletion> deletions, String markerId) {
        BucketRow bucket = call.bucket();
        try {
            call.commit(new ObjectCommands.Delete(bucket.ref(), deletions, markerId));
            return Set.copyOf(deletions);
        } catch (AwsServiceException failure) {
            if (!failure.awsErrorDetails().errorCode().equals(S3State.QUOTA_EXCEEDED)) {
                throw failure;
            }
        }
        List<ObjectCommands.Deletion> needed = deletions.stream()
                .distinct()
                .filter(deletion -> {
                    ObjectRow latest = ObjectRow.find(call.state(), bucket.name(), deletion.key(), null);
                    return deletion.versionId() != null || (latest != null && latest.data() != null);
                })
                .toList();
        if (!needed.isEmpty()) {
            call.commit(new ObjectCommands.Delete(bucket.ref(), needed, markerId));
        }
        return Set.copyOf(needed);
    }
}
