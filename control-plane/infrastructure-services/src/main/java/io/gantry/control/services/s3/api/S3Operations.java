package io.gantry.control.services.s3.api;

import io.gantry.common.check.Check;
import io.gantry.common.wire.Api;
import io.gantry.common.wire.Shape;
import io.gantry.common.wire.Violation;
import io.gantry.common.wire.Violations;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.MemberRules;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.SdkModels;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.state.State;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import software.amazon.awssdk.core.SdkPojo;

/** Declares S3's operations. Each is authorized against its bucket's policy, and then validated. */
public final class S3Operations {
    private static final int MAX_KEY_BYTES = 1024;

    /** Members that would promise what does not happen. */
    private static final Pattern UNSUPPORTED =
            Pattern.compile(".*SSECustomer.*|ObjectLock.*|Grant.*|WriteOffsetBytes|MFA|IfMatch.+");

    private static final Set<String> WITHOUT_EFFECT = Set.of(
            "BucketKeyEnabled",
            "BypassGovernanceRetention",
            "OptionalObjectAttributes",
            "RequestPayer",
            "SSEKMSEncryptionContext",
            "StorageClass",
            "WebsiteRedirectLocation");
    private static final Map<String, String> RESTRICTED = Map.of(
            "ACL",
            "private and bucket-owner-full-control",
            "ChecksumAlgorithm",
            "CRC32, CRC32C, CRC64NVME, MD5, SHA1, SHA256 and SHA512",
            "ServerSideEncryption",
            "AES256 and aws:kms",
            "SSEKMSKeyId",
            "alias/aws/s3");

    private static final Map<String, String> CONDITION_KEYS = Map.ofEntries(
            Map.entry("Prefix", "s3:prefix"),
            Map.entry("Delimiter", "s3:delimiter"),
            Map.entry("MaxKeys", "s3:max-keys"),
            Map.entry("ACL", "s3:x-amz-acl"),
            Map.entry("WebsiteRedirectLocation", "s3:x-amz-website-redirect-location"),
            Map.entry("ServerSideEncryption", "s3:x-amz-server-side-encryption"),
            Map.entry("SSEKMSKeyId", "s3:x-amz-server-side-encryption-aws-kms-key-id"),
            Map.entry("StorageClass", "s3:x-amz-storage-class"),
            Map.entry("CopySource", "s3:x-amz-copy-source"),
            Map.entry("IfMatch", "s3:if-match"),
            Map.entry("IfNoneMatch", "s3:if-none-match"),
            Map.entry("MetadataDirective", "s3:x-amz-metadata-directive"));

    private final ServiceApi service;
    private final BucketAccess access;
    private final Map<Class<?>, Operation<?>> declared = new HashMap<>();

    public S3Operations(NodeContext node, BucketAccess access) {
        this.service = ServiceApi.regional(node, Api.restXml("s3", "http://s3.amazonaws.com/doc/2006-03-01/"))
                .rejectsWith(Errors::unsupported)
                .withoutWaivers();
        this.access = access;
        Buckets.declare(this);
        BucketSettings.declare(this);
        BucketDefaults.declare(this);
        LifecycleRules.declare(this);
        CorsApi.declare(this);
        TaggingApi.declare(this);
        ObjectReads.declare(this);
        ObjectWrites.declare(this);
        ObjectDeletes.declare(this);
        ObjectLists.declare(this);
        Uploads.declare(this);
    }

    public ServiceApi service() {
        return service;
    }

    /** Declares an operation that only the caller's policies decide. */
    <Q extends SdkPojo> Operation<Q> withoutBucket(
            Class<Q> type, Operation.Level level, BiFunction<RequestContext, Q, SdkPojo> handler) {
        BiFunction<RequestContext, Q, SdkPojo> authorized = (context, request) -> {
            Scope scope = context.scope();
            for (Permission needed : operationOf(request).permissionsOf(scope, request)) {
                access.require(context.caller(), scope.root(), null, needed);
            }
            validate(request);
            return handler.apply(context, request);
        };
        return declare(
                level == Operation.Level.READ ? service.read(type, authorized) : service.write(type, authorized));
    }

    /** Declares a read that needs its action on the request's bucket or object. */
    <Q extends SdkPojo> Operation<Q> read(Class<Q> type, BiFunction<BucketCall, Q, SdkPojo> handler) {
        return serve(type, true, handler);
    }

    /** The same for a write. It commits in the bucket's account, and has no call token. */
    <Q extends SdkPojo> Operation<Q> write(Class<Q> type, BiFunction<BucketCall, Q, SdkPojo> handler) {
        return serve(type, true, handler).level(Operation.Level.WRITE);
    }

    <Q extends SdkPojo> Operation<Q> writeVoid(Class<Q> type, BiConsumer<BucketCall, Q> handler) {
        return write(type, (call, request) -> {
            handler.accept(call, request);
            return SdkModels.response(type, Map.of());
        });
    }

    /** Declares a write whose handler authorizes the action for each of its objects. */
    <Q extends SdkPojo> Operation<Q> writeEachObject(Class<Q> type, BiFunction<BucketCall, Q, SdkPojo> handler) {
        return serve(type, false, handler).level(Operation.Level.WRITE);
    }

    private <Q extends SdkPojo> Operation<Q> serve(
            Class<Q> type, boolean authorize, BiFunction<BucketCall, Q, SdkPojo> handler) {
        return declare(
                service.read(type, (context, request) -> handler.apply(open(context, request, authorize), request)));
    }

    private BucketCall open(RequestContext context, SdkPojo request, boolean authorize) {
        String name = Members.target(request, "Bucket");
        String key = Members.target(request, "Key");
        String versionId = Members.text(request, "VersionId");
        Permission needed = BucketCall.permission(operationOf(request).action(), name, key, versionId)
                .with(conditionKeys(request));
        State root = context.scope().root();
        var call = BucketCall.open(context.node(), context.caller(), access, root, name, needed);
        Transfer.current().header("x-amz-bucket-region", call.bucket().region());
        if (authorize) {
            call.require(needed, key, versionId);
        }
        call.requireOwner(Members.text(request, "ExpectedBucketOwner"));
        validate(request);
        boolean hasKey = Shape.Structure.of(request.getClass()).members().containsKey("Key");
        Errors.requireArgument(!hasKey || !key.isEmpty(), "The key must not be empty.");
        validateKey(key);
        return call;
    }

    /** The rule of a member that many operations share. */
    private static String ruleOf(String member) {
        if (UNSUPPORTED.matcher(member).matches()) {
            return MemberRules.REJECTED;
        }
        if (WITHOUT_EFFECT.contains(member)) {
            return MemberRules.WITHOUT_EFFECT;
        }
        return RESTRICTED.containsKey(member) ? MemberRules.ONLY + RESTRICTED.get(member) : MemberRules.ACTED_ON;
    }

    private <Q extends SdkPojo> Operation<Q> declare(Operation<Q> operation) {
        operation.otherMembers(S3Operations::ruleOf);
        declared.put(operation.type(), operation);
        return operation.authorizedByHandler().unvalidated();
    }

    private Operation<?> operationOf(SdkPojo request) {
        return Check.present(declared.get(request.getClass()), request.getClass());
    }

    private static Map<String, List<String>> conditionKeys(SdkPojo request) {
        Map<String, String> tags = TaggingApi.requested(request);
        Map<String, List<String>> keys = Permission.prefixed("s3:RequestObjectTag/", tags);
        if (!tags.isEmpty()) {
            keys.put("s3:RequestObjectTagKeys", List.copyOf(tags.keySet()));
        }

        switch (Api.operationName(request.getClass().getSimpleName())) {
            case "PutObject", "CopyObject", "CompleteMultipartUpload" ->
                keys.put("s3:ObjectCreationOperation", List.of("true"));
            case "CreateMultipartUpload", "UploadPart", "UploadPartCopy" ->
                keys.put("s3:ObjectCreationOperation", List.of("false"));
            default -> {}
        }
        CONDITION_KEYS.forEach((member, key) ->
                Optional.ofNullable(Members.text(request, member)).ifPresent(value -> keys.put(key, List.of(value))));
        return keys;
    }

    static void validateKey(String key) {
        Errors.requireSize(
                key.getBytes(StandardCharsets.UTF_8).length, MAX_KEY_BYTES, "KeyTooLongError", "Your key is too long");
    }

    private static void validate(SdkPojo request) {
        // Callers in process name the source of a copy by SourceBucket and SourceKey.
        List<Violation> violations = Violations.of(request).stream()
                .filter(each -> !each.text().contains("'x-amz-copy-source'"))
                .toList();
        if (!violations.isEmpty()) {
            boolean inBody = violations.stream().anyMatch(each -> each.path().contains("."));
            throw AwsErrors.of(
                    inBody ? "MalformedXML" : "InvalidArgument",
                    Violations.sentence(violations.stream().map(Violation::text).toList()));
        }
    }
}
