package io.gantry.control.services.s3.api;

import io.gantry.control.services.s3.core.BucketRow;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.s3.model.GetBucketAccelerateConfigurationRequest;
import software.amazon.awssdk.services.s3.model.GetBucketAccelerateConfigurationResponse;
import software.amazon.awssdk.services.s3.model.GetBucketAclRequest;
import software.amazon.awssdk.services.s3.model.GetBucketAclResponse;
import software.amazon.awssdk.services.s3.model.GetBucketCorsRequest;
import software.amazon.awssdk.services.s3.model.GetBucketLoggingRequest;
import software.amazon.awssdk.services.s3.model.GetBucketLoggingResponse;
import software.amazon.awssdk.services.s3.model.GetBucketNotificationConfigurationRequest;
import software.amazon.awssdk.services.s3.model.GetBucketNotificationConfigurationResponse;
import software.amazon.awssdk.services.s3.model.GetBucketReplicationRequest;
import software.amazon.awssdk.services.s3.model.GetBucketRequestPaymentRequest;
import software.amazon.awssdk.services.s3.model.GetBucketRequestPaymentResponse;
import software.amazon.awssdk.services.s3.model.GetBucketWebsiteRequest;
import software.amazon.awssdk.services.s3.model.GetObjectAclRequest;
import software.amazon.awssdk.services.s3.model.GetObjectAclResponse;
import software.amazon.awssdk.services.s3.model.GetObjectLockConfigurationRequest;
import software.amazon.awssdk.services.s3.model.Grant;
import software.amazon.awssdk.services.s3.model.ObjectOwnership;
import software.amazon.awssdk.services.s3.model.Payer;
import software.amazon.awssdk.services.s3.model.PutBucketAclRequest;
import software.amazon.awssdk.services.s3.model.PutBucketAclResponse;
import software.amazon.awssdk.services.s3.model.Type;

/** The subresources that cannot be configured here. They read as those of a new bucket in AWS. */
final class BucketDefaults {
    private BucketDefaults() {}

    static void serve(S3Operations s3) {
        absent(s3, GetBucketCorsRequest.class, "GetBucketCORS", "NoSuchCORSConfiguration", "CORS");
        absent(
                s3,
                GetBucketWebsiteRequest.class,
                "GetBucketWebsite",
                "NoSuchWebsiteConfiguration",
                "website");
        absent(
                s3,
                GetBucketReplicationRequest.class,
                "GetReplicationConfiguration",
                "ReplicationConfigurationNotFoundError",
                "replication");
        absent(
                s3,
                GetObjectLockConfigurationRequest.class,
                "GetBucketObjectLockConfiguration",
                "ObjectLockConfigurationNotFoundError",
                "Object Lock");
        s3.on(
                GetBucketLoggingRequest.class,
                "GetBucketLogging",
                (_, _) -> GetBucketLoggingResponse.builder().build());
        s3.on(
                GetBucketAccelerateConfigurationRequest.class,
                "GetAccelerateConfiguration",
                (_, _) -> GetBucketAccelerateConfigurationResponse.builder().build());
        s3.on(
                GetBucketNotificationConfigurationRequest.class,
                "GetBucketNotification",
                (_, _) -> GetBucketNotificationConfigurationResponse.builder().build());
        s3.on(
                GetBucketRequestPaymentRequest.class,
                "GetBucketRequestPayment",
                (_, _) ->
                        GetBucketRequestPaymentResponse.builder()
                                .payer(Payer.BUCKET_OWNER)
                                .build());
        s3.on(
                GetBucketAclRequest.class,
                "GetBucketAcl",
                (call, _) ->
                        GetBucketAclResponse.builder()
                                .owner(call.owner())
                                .grants(ownerGrant(call))
                                .build());
        s3.on(
                GetObjectAclRequest.class,
                "GetObjectAcl",
                (call, request) -> {
                    var _ = call.object(request.key(), request.versionId());
                    return GetObjectAclResponse.builder()
                            .owner(call.owner())
                            .grants(ownerGrant(call))
                            .build();
                });
        s3.on(
                PutBucketAclRequest.class,
                "PutBucketAcl",
                (call, request) -> {
                    validateAcl(
                            call.bucket(),
                            Objects.requireNonNullElse(request.aclAsString(), "with grants"));
                    return PutBucketAclResponse.builder().build();
                });
    }

    private static <Q extends SdkPojo> void absent(
            S3Operations s3, Class<Q> type, String action, String code, String what) {
        s3.on(
                type,
                action,
                (_, _) -> {
                    throw BucketSettings.missing(code, what + " configuration");
                });
    }

    private static Grant ownerGrant(BucketCall call) {
        return Grant.builder()
                .permission("FULL_CONTROL")
                .grantee(grantee -> grantee.type(Type.CANONICAL_USER).id(call.owner().id()))
                .build();
    }

    /** Accepts the canned ACLs that leave the bucket's owner in sole control. */
    static void validateAcl(BucketRow bucket, @Nullable String acl) {
        if (acl != null && !acl.equals("private") && !acl.equals("bucket-owner-full-control")) {
            Errors.require(
                    Setting.OWNERSHIP
                            .of(bucket)
                            .filter(
                                    controls ->
                                            controls.rules().getFirst().objectOwnership()
                                                    == ObjectOwnership.BUCKET_OWNER_ENFORCED)
                            .isEmpty(),
                    "AccessControlListNotSupported",
                    "The bucket does not allow ACLs");
            Errors.requireSupported(false, "The ACL " + acl);
        }
    }
}
