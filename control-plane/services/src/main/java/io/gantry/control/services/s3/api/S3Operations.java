package io.gantry.control.services.s3.api;

import io.gantry.common.wire.Api;
import io.gantry.common.wire.Shape;
import io.gantry.common.wire.Violation;
import io.gantry.common.wire.Violations;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.state.State;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Pattern;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.SdkPojo;

/** Registers S3's handlers. Each is authorized against its bucket's policy, and then validated. */
public final class S3Operations {
    private static final int MAX_KEY_BYTES = 1024;

    /** Members that would promise what does not happen. */
    private static final Pattern UNSUPPORTED =
            Pattern.compile(
                    ".*SSECustomer.*|ObjectLock(?!EnabledForBucket).*|Grant.*|WriteOffsetBytes|MFA|IfMatch.+");

    private static final Map<String, String> CONDITION_KEYS =
            Map.of(
                    "Prefix",
                    "s3:prefix",
                    "Delimiter",
                    "s3:delimiter",
                    "MaxKeys",
                    "s3:max-keys",
                    "ACL",
                    "s3:x-amz-acl",
                    "ServerSideEncryption",
                    "s3:x-amz-server-side-encryption",
                    "SSEKMSKeyId",
                    "s3:x-amz-server-side-encryption-aws-kms-key-id",
                    "StorageClass",
                    "s3:x-amz-storage-class",
                    "CopySource",
                    "s3:x-amz-copy-source",
                    "IfMatch",
                    "s3:if-match",
                    "IfNoneMatch",
                    "s3:if-none-match");

    private final Operations operations;
    private final BucketAccess access;
    private final Permissions permissions = new Permissions();

    public S3Operations(NodeContext node, BucketAccess access) {
        this.operations =
                new Operations(node, Api.restXml("s3", "http://s3.amazonaws.com/doc/2006-03-01/"));
        this.access = access;
        Buckets.serve(this);
        BucketSettings.serve(this);
        BucketDefaults.serve(this);
        LifecycleRules.serve(this);
        Tags.serve(this);
        ObjectReads.serve(this);
        ObjectWrites.serve(this);
        ObjectDeletes.serve(this);
        ObjectLists.serve(this);
        Uploads.serve(this);
    }

    public Api api() {
        return operations.api();
    }

    public Permissions permissions() {
        return permissions;
    }

    /** Serves an operation that needs no existing bucket. */
    <Q extends SdkPojo> void withoutBucket(
            Class<Q> type,
            Function<Q, Permission> needed,
            BiFunction<RequestContext, Q, SdkPojo> handler) {
        declare(type);
        operations.writes(
                type,
                (context, request) -> {
                    access.require(
                            context.caller(), currentState(context), null, needed.apply(request));
                    validate(request);
                    return handler.apply(context, request);
                });
    }

    /** Serves an operation on a bucket or an object that needs one action. */
    <Q extends SdkPojo> void on(
            Class<Q> type, String action, BiFunction<BucketCall, Q, SdkPojo> handler) {
        serve(type, action, true, handler);
    }

    /** Serves an operation whose handler authorizes the action for each of its objects. */
    <Q extends SdkPojo> void onEachObject(
            Class<Q> type, String action, BiFunction<BucketCall, Q, SdkPojo> handler) {
        serve(type, action, false, handler);
    }

    private <Q extends SdkPojo> void serve(
            Class<Q> type,
            String action,
            boolean authorize,
            BiFunction<BucketCall, Q, SdkPojo> handler) {
        declare(type);

        operations.reads(
                type,
                (context, request) -> {
                    String name = Members.target(request, "Bucket");
                    String key = Members.target(request, "Key");
                    String versionId = Members.text(request, "VersionId");
                    Permission needed =
                            BucketCall.permission(action, name, key, versionId)
                                    .with(conditionKeys(request));
                    BucketCall call =
                            BucketCall.open(
                                    context.node(),
                                    context.caller(),
                                    access,
                                    currentState(context),
                                    name,
                                    needed);
                    Transfer.current().header("x-amz-bucket-region", call.bucket().region());
                    if (authorize) {
                        call.require(needed, key, versionId);
                    }
                    call.requireOwner(Members.text(request, "ExpectedBucketOwner"));
                    validate(request);
                    boolean hasKey = Shape.Structure.of(type).members().containsKey("Key");
                    Errors.requireArgument(!hasKey || !key.isEmpty(), "The key must not be empty.");
                    validateKey(key);
                    return handler.apply(call, request);
                });
    }

    private void declare(Class<? extends SdkPojo> type) {
        permissions.authorizedByHandler(type);
        operations.api().unvalidated(type);
    }

    private static State currentState(RequestContext context) {
        var _ = context.state();
        return context.node().replica().state();
    }

    private static Map<String, List<String>> conditionKeys(SdkPojo request) {
        Map<String, String> tags = Tags.requested(request);
        Map<String, List<String>> keys = Permission.prefixed("s3:RequestObjectTag/", tags);
        if (!tags.isEmpty()) {
            keys.put("s3:RequestObjectTagKeys", List.copyOf(tags.keySet()));
        }
        CONDITION_KEYS.forEach(
                (member, key) ->
                        Optional.ofNullable(Members.text(request, member))
                                .ifPresent(value -> keys.put(key, List.of(value))));
        return keys;
    }

    static void validateKey(String key) {
        Errors.require(
                key.getBytes(StandardCharsets.UTF_8).length <= MAX_KEY_BYTES,
                "KeyTooLongError",
                "Your key is too long");
    }

    private static void validate(SdkPojo request) {
        for (SdkField<?> field : request.sdkFields()) {
            Errors.requireSupported(
                    field.getValueOrDefault(request) == null
                            || !UNSUPPORTED.matcher(field.memberName()).matches(),
                    field.memberName());
        }
        // Callers in process name the source of a copy by SourceBucket and SourceKey.
        List<String> violations =
                Violations.of(request).stream()
                        .map(Violation::text)
                        .filter(text -> !text.contains("'x-amz-copy-source'"))
                        .toList();
        if (!violations.isEmpty()) {
            throw AwsErrors.of("InvalidArgument", Violations.sentence(violations));
        }
    }
}
