package io.gantry.control.services.s3.api;

import io.gantry.control.aws.api.Operation;
import io.gantry.control.services.s3.core.BucketRow;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.s3.model.GetBucketAccelerateConfigurationRequest;
import software.amazon.awssdk.services.s3.model.GetBucketAccelerateConfigurationResponse;
import software.amazon.awssdk.services.s3.model.GetBucketAclRequest;
import software.amazon.awssdk.services.s3.model.GetBucketAclResponse;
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
import software.amazon.awssdk.services.s3.model.Type;

/** The subresources that cannot be configured here. They read as those of a new bucket in AWS. */
final class BucketDefaults {
    private BucketDefaults() {}

    static void declare(S3Operations s3) {

        absent(s3, GetBucketWebsiteRequest.class, "NoSuchWebsiteConfiguration", "website");
        absent(s3, GetBucketReplicationRequest.class, "ReplicationConfigurationNotFoundError", "replication")
                .action("s3:GetReplicationConfiguration");
        absent(s3, GetObjectLockConfigurationRequest.class, "ObjectLockConfigurationNotFoundError", "Object Lock")
                .action("s3:GetBucketObjectLockConfiguration");
        s3.read(
                GetBucketLoggingRequest.class,
                (_, _) -> GetBucketLoggingResponse.builder().build());
        s3.read(
                        GetBucketAccelerateConfigurationRequest.class,
                        (_, _) -> GetBucketAccelerateConfigurationResponse.builder()
                                .build())
                .action("s3:GetAccelerateConfiguration");
        s3.read(
                        GetBucketNotificationConfigurationRequest.class,
                        (_, _) -> GetBucketNotificationConfigurationResponse.builder()
                                .build())
                .action("s3:GetBucketNotification");
        s3.read(
                GetBucketRequestPaymentRequest.class,
                (_, _) -> GetBucketRequestPaymentResponse.builder()
                        .payer(Payer.BUCKET_OWNER)
                        .build());
        s3.read(GetBucketAclRequest.class, BucketDefaults::getAcl);
        s3.read(GetObjectAclRequest.class, BucketDefaults::getObjectAcl);
        s3.writeVoid(
                        PutBucketAclRequest.class,
                        (call, request) -> validateAcl(
                                call.bucket(), Objects.requireNonNullElse(request.aclAsString(), "with grants")))
                .withoutEffect("AccessControlPolicy");
    }

    private static SdkPojo getAcl(BucketCall call, GetBucketAclRequest request) {
        return GetBucketAclResponse.builder()
                .owner(call.owner())
                .grants(ownerGrant(call))
                .build();
    }

    private static SdkPojo getObjectAcl(BucketCall call, GetObjectAclRequest request) {
        var _ = call.object(request.key(), request.versionId());
        return GetObjectAclResponse.builder()
                .owner(call.owner())
                .grants(ownerGrant(call))
                .build();
    }

    private static Operation<?> absent(S3Operations s3, Class<? extends SdkPojo> type, String code, String what) {
        return s3.read(type, (_, _) -> {
            throw BucketSettings.missing(code, what + " configuration");
        });
    }

    private static Grant ownerGrant(BucketCall call) {
        return Grant.builder()
                .permission("FULL_CONTROL")
                .grantee(grantee ->
                        grantee.type(Type.CANONICAL_USER).id(call.owner().id()))
                .build();
    }

    /** Accepts the canned ACLs that leave the bucket's owner in sole control. */
    static void validateAcl(BucketRow bucket, @Nullable String acl) {
        if (acl != null && !acl.equals("private") && !acl.equals("bucket-owner-full-control")) {
            Errors.require(
                    Setting.OWNERSHIP
                            .of(bucket)
                            .filter(controls -> controls.rules().getFirst().objectOwnership()
                                    == ObjectOwnership.BUCKET_OWNER_ENFORCED)
                            .isEmpty(),
                    "AccessControlListNotSupported",
                    "The bucket does not allow ACLs");
            Errors.requireSupported(false, "The ACL " + acl);
        }
    }
}
