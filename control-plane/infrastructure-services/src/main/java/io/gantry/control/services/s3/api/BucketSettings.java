package io.gantry.control.services.s3.api;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.services.s3.core.BucketRow;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.s3.model.DeleteBucketEncryptionRequest;
import software.amazon.awssdk.services.s3.model.DeleteBucketOwnershipControlsRequest;
import software.amazon.awssdk.services.s3.model.DeleteBucketPolicyRequest;
import software.amazon.awssdk.services.s3.model.DeletePublicAccessBlockRequest;
import software.amazon.awssdk.services.s3.model.GetBucketEncryptionRequest;
import software.amazon.awssdk.services.s3.model.GetBucketEncryptionResponse;
import software.amazon.awssdk.services.s3.model.GetBucketOwnershipControlsRequest;
import software.amazon.awssdk.services.s3.model.GetBucketOwnershipControlsResponse;
import software.amazon.awssdk.services.s3.model.GetBucketPolicyRequest;
import software.amazon.awssdk.services.s3.model.GetBucketPolicyResponse;
import software.amazon.awssdk.services.s3.model.GetBucketPolicyStatusRequest;
import software.amazon.awssdk.services.s3.model.GetBucketPolicyStatusResponse;
import software.amazon.awssdk.services.s3.model.GetBucketVersioningRequest;
import software.amazon.awssdk.services.s3.model.GetBucketVersioningResponse;
import software.amazon.awssdk.services.s3.model.GetPublicAccessBlockRequest;
import software.amazon.awssdk.services.s3.model.GetPublicAccessBlockResponse;
import software.amazon.awssdk.services.s3.model.MFADelete;
import software.amazon.awssdk.services.s3.model.PublicAccessBlockConfiguration;
import software.amazon.awssdk.services.s3.model.PutBucketEncryptionRequest;
import software.amazon.awssdk.services.s3.model.PutBucketOwnershipControlsRequest;
import software.amazon.awssdk.services.s3.model.PutBucketPolicyRequest;
import software.amazon.awssdk.services.s3.model.PutBucketVersioningRequest;
import software.amazon.awssdk.services.s3.model.PutPublicAccessBlockRequest;
import software.amazon.awssdk.services.s3.model.ServerSideEncryption;
import software.amazon.awssdk.services.s3.model.ServerSideEncryptionByDefault;
import software.amazon.awssdk.services.s3.model.ServerSideEncryptionConfiguration;
import software.amazon.awssdk.services.s3.model.ServerSideEncryptionRule;
import software.amazon.awssdk.services.s3.model.VersioningConfiguration;

/** A bucket's policy, public access block, ownership controls, versioning and encryption. */
final class BucketSettings {
    private static final ServerSideEncryptionConfiguration DEFAULT_ENCRYPTION =
            ServerSideEncryptionConfiguration.builder()
                    .rules(ServerSideEncryptionRule.builder()
                            .bucketKeyEnabled(false)
                            .applyServerSideEncryptionByDefault(rule -> rule.sseAlgorithm(ServerSideEncryption.AES256))
                            .build())
                    .build();

    private BucketSettings() {}

    static void declare(S3Operations s3) {
        s3.read(
                GetBucketPolicyRequest.class,
                (call, _) ->
                        GetBucketPolicyResponse.builder().policy(policy(call)).build());
        s3.read(GetBucketPolicyStatusRequest.class, BucketSettings::getPolicyStatus);
        s3.writeVoid(PutBucketPolicyRequest.class, BucketSettings::putPolicy)
                .withoutEffect("ConfirmRemoveSelfBucketAccess");
        s3.writeVoid(DeleteBucketPolicyRequest.class, (call, _) -> call.configure(Setting.POLICY, null));

        s3.read(GetPublicAccessBlockRequest.class, BucketSettings::getPublicAccessBlock)
                .action("s3:GetBucketPublicAccessBlock");
        s3.writeVoid(PutPublicAccessBlockRequest.class, BucketSettings::putPublicAccessBlock)
                .action("s3:PutBucketPublicAccessBlock");
        s3.writeVoid(DeletePublicAccessBlockRequest.class, (call, _) -> Setting.PUBLIC_ACCESS.put(call, null))
                .action("s3:PutBucketPublicAccessBlock");

        s3.read(GetBucketOwnershipControlsRequest.class, BucketSettings::getOwnershipControls);
        s3.writeVoid(PutBucketOwnershipControlsRequest.class, BucketSettings::putOwnershipControls);
        s3.writeVoid(DeleteBucketOwnershipControlsRequest.class, (call, _) -> Setting.OWNERSHIP.put(call, null))
                .action("s3:PutBucketOwnershipControls");

        s3.read(GetBucketEncryptionRequest.class, BucketSettings::getEncryption)
                .action("s3:GetEncryptionConfiguration");
        s3.writeVoid(PutBucketEncryptionRequest.class, BucketSettings::putEncryption)
                .action("s3:PutEncryptionConfiguration")
                .restricts("ServerSideEncryptionConfiguration", "AES256, or aws:kms with alias/aws/s3");
        s3.writeVoid(DeleteBucketEncryptionRequest.class, (call, _) -> Setting.ENCRYPTION.put(call, null))
                .action("s3:PutEncryptionConfiguration");

        s3.read(GetBucketVersioningRequest.class, BucketSettings::getVersioning);
        s3.writeVoid(PutBucketVersioningRequest.class, BucketSettings::putVersioning)
                .restricts("VersioningConfiguration.MFADelete", "Disabled");
    }

    private static SdkPojo getVersioning(BucketCall call, GetBucketVersioningRequest request) {
        return GetBucketVersioningResponse.builder()
                .status(call.bucket().settings().get(BucketRow.VERSIONING))
                .build();
    }

    private static void putVersioning(BucketCall call, PutBucketVersioningRequest request) {
        VersioningConfiguration versioning = request.versioningConfiguration();
        Errors.requireSupported(versioning.mfaDelete() != MFADelete.ENABLED, "MFA delete");
        Errors.require(
                versioning.status() != null,
                "IllegalVersioningConfigurationException",
                "The Versioning element must be specified");
        call.configure(BucketRow.VERSIONING, versioning.statusAsString());
    }

    private static SdkPojo getPolicyStatus(BucketCall call, GetBucketPolicyStatusRequest request) {
        return GetBucketPolicyStatusResponse.builder()
                .policyStatus(status ->
                        status.isPublic(BucketPolicy.parse(policy(call)).isPublic()))
                .build();
    }

    private static void putPolicy(BucketCall call, PutBucketPolicyRequest request) {
        if (BucketPolicy.validate(request.bucket(), request.policy()).isPublic()
                && Setting.PUBLIC_ACCESS
                        .of(call.bucket())
                        .map(PublicAccessBlockConfiguration::blockPublicPolicy)
                        .orElse(false)) {
            throw BucketAccess.denied(
                    "Public policies are blocked by the BlockPublicPolicy block public access setting.");
        }
        call.configure(Setting.POLICY, request.policy().replaceFirst("^\uFEFF", ""));
    }

    private static SdkPojo getPublicAccessBlock(BucketCall call, GetPublicAccessBlockRequest request) {
        return GetPublicAccessBlockResponse.builder()
                .publicAccessBlockConfiguration(Setting.PUBLIC_ACCESS
                        .of(call.bucket())
                        .orElseThrow(() ->
                                missing("NoSuchPublicAccessBlockConfiguration", "public access block configuration")))
                .build();
    }

    private static void putPublicAccessBlock(BucketCall call, PutPublicAccessBlockRequest request) {
        PublicAccessBlockConfiguration given = request.publicAccessBlockConfiguration();
        Setting.PUBLIC_ACCESS.put(
                call,
                PublicAccessBlockConfiguration.builder()
                        .blockPublicAcls(Boolean.TRUE.equals(given.blockPublicAcls()))
                        .ignorePublicAcls(Boolean.TRUE.equals(given.ignorePublicAcls()))
                        .blockPublicPolicy(Boolean.TRUE.equals(given.blockPublicPolicy()))
                        .restrictPublicBuckets(Boolean.TRUE.equals(given.restrictPublicBuckets()))
                        .build());
    }

    private static SdkPojo getOwnershipControls(BucketCall call, GetBucketOwnershipControlsRequest request) {
        return GetBucketOwnershipControlsResponse.builder()
                .ownershipControls(Setting.OWNERSHIP
                        .of(call.bucket())
                        .orElseThrow(() -> missing("OwnershipControlsNotFoundError", "ownership configuration")))
                .build();
    }

    private static void putOwnershipControls(BucketCall call, PutBucketOwnershipControlsRequest request) {
        Errors.require(
                request.ownershipControls().rules().size() == 1,
                "MalformedXML",
                "Ownership controls need exactly one rule.");
        Setting.OWNERSHIP.put(call, request.ownershipControls());
    }

    private static SdkPojo getEncryption(BucketCall call, GetBucketEncryptionRequest request) {
        return GetBucketEncryptionResponse.builder()
                .serverSideEncryptionConfiguration(encryption(call.bucket()))
                .build();
    }

    private static void putEncryption(BucketCall call, PutBucketEncryptionRequest request) {
        List<ServerSideEncryptionRule> rules =
                request.serverSideEncryptionConfiguration().rules();
        Errors.require(rules.size() == 1, "MalformedXML", "The encryption configuration needs exactly one rule.");
        ServerSideEncryptionRule rule = rules.getFirst();
        ServerSideEncryptionByDefault byDefault =
                Objects.requireNonNullElse(rule.applyServerSideEncryptionByDefault(), defaultEncryption(call.bucket()));
        validateEncryption(byDefault.sseAlgorithmAsString(), byDefault.kmsMasterKeyID());
        Setting.ENCRYPTION.put(
                call,
                ServerSideEncryptionConfiguration.builder()
                        .rules(rule.toBuilder()
                                .applyServerSideEncryptionByDefault(byDefault)
                                .bucketKeyEnabled(Boolean.TRUE.equals(rule.bucketKeyEnabled()))
                                .build())
                        .build());
    }

    private static String policy(BucketCall call) {
        return Optional.ofNullable(call.bucket().settings().get(Setting.POLICY))
                .orElseThrow(() -> missing("NoSuchBucketPolicy", "bucket policy"));
    }

    private static ServerSideEncryptionConfiguration encryption(BucketRow bucket) {
        return Setting.ENCRYPTION.of(bucket).orElse(DEFAULT_ENCRYPTION);
    }

    static ServerSideEncryptionByDefault defaultEncryption(BucketRow bucket) {
        return encryption(bucket).rules().getFirst().applyServerSideEncryptionByDefault();
    }

    /** All content is encrypted with the installation's key, which stands for the AWS managed key. */
    static void validateEncryption(String algorithm, @Nullable String keyId) {
        boolean kms = algorithm.equals("aws:kms");
        Errors.requireSupported(kms || algorithm.equals("AES256"), "The encryption " + algorithm);
        if (keyId != null && !keyId.isEmpty()) {
            Errors.requireArgument(kms, "A KMS key needs the encryption aws:kms.");
            Errors.requireSupported(
                    keyId.matches("(arn:aws:kms:[a-z0-9-]{1,30}:\\d{12}:)?alias/aws/s3"),
                    "A KMS key other than alias/aws/s3");
        }
    }

    static AwsServiceException missing(String code, String what) {
        return AwsErrors.of(404, code, "The " + what + " does not exist");
    }
}
