package io.gantry.control.services.s3.api;

import io.gantry.common.wire.Caller;
import io.gantry.common.wire.Hash;
import io.gantry.common.wire.Identity;
import io.gantry.common.wire.S3Checksum;
import io.gantry.common.wire.S3Payload;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.LogAccess;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.auth.Callers;
import io.gantry.control.aws.content.ContentStore;
import io.gantry.control.aws.core.Content;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.s3.core.BucketCommands;
import io.gantry.control.services.s3.core.BucketRow;
import io.gantry.control.services.s3.core.ObjectAttributes;
import io.gantry.control.services.s3.core.ObjectCommands;
import io.gantry.control.services.s3.core.ObjectData;
import io.gantry.control.services.s3.core.ObjectRow;
import io.gantry.control.services.s3.core.S3State;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.s3.model.Owner;

/**
 * One request to a bucket, which may belong to another account or region than the caller.
 *
 * @param root the installation's state after a read barrier
 */
record BucketCall(NodeContext node, Caller caller, BucketAccess access, State root, BucketRow bucket) {
    /** Finds a bucket. If there is none, a caller who lacks the permission is told that instead. */
    static BucketCall open(
            NodeContext node, Caller caller, BucketAccess access, State root, String name, Permission needed) {
        BucketRow bucket = root.get(S3State.BUCKETS).get(name);
        if (bucket == null) {
            if (!caller.identity().equals(Identity.ANONYMOUS)) {
                access.require(caller, root, null, needed);
            }
            throw Errors.of(S3State.NO_BUCKET, Map.of("BucketName", name));
        }
        return new BucketCall(node, caller, access, root, bucket);
    }

    /** The state that has the bucket's objects. */
    State state() {
        return root.in(bucket.owner());
    }

    void require(Permission needed) {
        access.require(caller, root, bucket, needed);
    }

    /** Authorizes an action on an object, or its variant for a version, with the object's tags. */
    void require(Permission needed, String key, @Nullable String versionId) {
        ObjectRow version = key.isEmpty() ? null : ObjectRow.find(state(), bucket.name(), key, versionId);
        require(needed.with("s3:VersionId", versionId)
                .with(Permission.prefixed(
                        "s3:ExistingObjectTag/",
                        version == null ? Map.of() : version.attributes().tags())));
    }

    static Permission permission(String action, String bucket, String key, @Nullable String versionId) {
        return Permission.of(
                versionId == null ? action : action.replace("Object", "ObjectVersion"), BucketAccess.arn(bucket, key));
    }

    void requireOwner(@Nullable String expected) {
        if (expected != null && !expected.equals(bucket.account())) {
            throw BucketAccess.denied("The bucket does not belong to the expected account.");
        }
    }

    /** A version that is not a delete marker. Only who may list the bucket learns that it is missing. */
    ObjectRow object(String key, @Nullable String versionId) {
        ObjectRow version = ObjectRow.find(state(), bucket.name(), key, versionId);
        if (version != null && version.data() != null) {
            return version;
        }
        require(permission("s3:ListBucket", bucket.name(), "", null).with("s3:prefix", key));
        if (version != null) {
            Transfer.current().header("x-amz-delete-marker", "true");
            Transfer.current().header("x-amz-version-id", version.versionId());
        }
        throw versionId == null
                ? Errors.of(S3State.NO_KEY, Map.of("Key", key))
                : version == null ? noSuchVersion(key, versionId) : versionIsDeleteMarker();
    }

    private static AwsServiceException noSuchVersion(String key, String versionId) {
        return Errors.of(
                404,
                "NoSuchVersion",
                "The specified version does not exist.",
                Map.of("Key", key, "VersionId", versionId));
    }

    private static AwsServiceException versionIsDeleteMarker() {
        return Errors.of(
                405,
                "MethodNotAllowed",
                "The specified version is a delete marker.",
                Map.of("ResourceType", "DeleteMarker"));
    }

    /** The id that responses tell: none if the bucket never had versioning. */
    @Nullable String versionId(ObjectRow version) {
        return bucket.hasVersions() ? version.versionId() : null;
    }

    String newId() {
        return node.ids().uuid().toString().replace("-", "");
    }

    /** Commits in the bucket's account and region. The timeout begins now, after any upload. */
    void commit(Command command) {
        var target = new LogAccess.Target(
                root.isHome(bucket.owner()) ? node.commands() : node.commands().within(bucket.owner()),
                node.replica(),
                node.clock(),
                node.waiting(),
                LogAccess.DEFAULT_TIMEOUT,
                AwsErrors::unavailable);
        accept(LogAccess.writing(target, null).commit(command));
    }

    static void accept(Reply reply) {
        switch (reply) {
            case Reply.Rejected rejected -> throw Errors.of(rejected);
            case Reply.Refused refused -> throw AwsErrors.unavailable(refused.message());
            default -> {}
        }
    }

    void configure(String setting, @Nullable String value) {
        commit(new BucketCommands.Configure(bucket.ref(), setting, value));
    }

    /** Stores an object and returns its version id, if it has one. */
    @Nullable String put(String key, ObjectData data, ObjectAttributes attributes, ObjectCommands.Precondition precondition) {
        String id = newId();
        commit(new ObjectCommands.Put(bucket.ref(), key, id, data, attributes, precondition));
        State after = node.replica().state().in(bucket.owner());
        ObjectRow latest = ObjectRow.find(after, bucket.name(), key, null);
        if (latest != null && data.equals(latest.data())) {
            LifecycleRules.announceExpiration(this, latest);
        }
        return ObjectRow.find(after, bucket.name(), key, id) != null ? id : null;
    }

    ContentStore contents() {
        return node.contents(bucket.account(), Callers.shareOf(root, caller.identity()));
    }

    /** Writes a payload to the object store. */
    ObjectData store(S3Payload payload, @Nullable S3Checksum algorithm) {
        if (algorithm != null) {
            payload.compute(algorithm);
        }
        try {
            Content content = contents().write(payload);
            return new ObjectData(
                    List.of(content),
                    payload.md5(),
                    algorithm == null ? null : new ObjectData.Checksum(algorithm.name(), payload.checksum(algorithm)),
                    null);
        } catch (IOException failure) {
            throw Errors.of(failure);
        }
    }

    /** Runs a write whose payload is read from the object store. */
    ObjectData copying(Supplier<ObjectData> copy) {
        try {
            return node.storage().limits().copying(contents().shares(), copy);
        } catch (IOException failure) {
            throw Errors.of(failure);
        }
    }

    Owner owner() {
        return Owner.builder().id(canonicalId(bucket.account())).build();
    }

    static String canonicalId(String account) {
        return HexFormat.of().formatHex(Hash.digest(account.getBytes(StandardCharsets.UTF_8)));
    }
}
