package io.gantry.control.services.cloudformation.drift;

import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.kms.api.KeyPolicies;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import software.amazon.awssdk.services.ecr.model.GetLifecyclePolicyRequest;
import software.amazon.awssdk.services.ecr.model.GetRepositoryPolicyRequest;
import software.amazon.awssdk.services.efs.model.DescribeFileSystemPolicyRequest;
import software.amazon.awssdk.services.kms.model.DescribeKeyRequest;
import software.amazon.awssdk.services.kms.model.GetKeyPolicyRequest;
import software.amazon.awssdk.services.kms.model.GetKeyRotationStatusRequest;
import software.amazon.awssdk.services.s3.model.GetBucketCorsRequest;
import software.amazon.awssdk.services.s3.model.GetBucketEncryptionRequest;
import software.amazon.awssdk.services.s3.model.GetBucketLifecycleConfigurationRequest;
import software.amazon.awssdk.services.s3.model.GetBucketOwnershipControlsRequest;
import software.amazon.awssdk.services.s3.model.GetBucketPolicyRequest;
import software.amazon.awssdk.services.s3.model.GetBucketTaggingRequest;
import software.amazon.awssdk.services.s3.model.GetPublicAccessBlockRequest;
import software.amazon.awssdk.services.secretsmanager.model.GetResourcePolicyRequest;
import tools.jackson.databind.JsonNode;

/** Compares buckets, repositories, file systems, log groups, keys and secrets, and their policies. */
final class StorageDrift {
    private static final String BYPASS = "BypassPolicyLockoutSafetyCheck";
    private static final String PUBLIC_ACCESS = "PublicAccessBlockConfiguration";

    private StorageDrift() {}

    static Map<String, Consumer<Comparison>> rules() {
        return Map.of(
                "S3::Bucket", StorageDrift::bucket,
                "S3::BucketPolicy", StorageDrift::bucketPolicy,
                "ECR::Repository", StorageDrift::repository,
                "EFS::FileSystem", StorageDrift::fileSystem,
                "Logs::LogGroup", StorageDrift::logGroup,
                "KMS::Key", StorageDrift::key,
                "SecretsManager::Secret", StorageDrift::secret,
                "SecretsManager::ResourcePolicy", StorageDrift::secretPolicy);
    }

    private static void bucket(Comparison check) {
        String name = check.id();
        check.member("VersioningConfiguration", null, check.model());
        JsonNode block =
                check.read(GetPublicAccessBlockRequest.builder().bucket(name)).path(PUBLIC_ACCESS);
        Properties wanted = check.expected().object(PUBLIC_ACCESS);
        List<String> flags =
                List.of("BlockPublicAcls", "BlockPublicPolicy", "IgnorePublicAcls", "RestrictPublicBuckets");
        check.exactly(
                PUBLIC_ACCESS,
                flags.stream()
                        .collect(Collectors.toMap(
                                flag -> flag,
                                flag -> wanted.flag(flag, !check.expected().has(PUBLIC_ACCESS)))),
                flags.stream()
                        .collect(Collectors.toMap(
                                flag -> flag, flag -> block.path(flag).asBoolean(false))));
        if (check.managed()
                .of("AWS::S3::BucketPolicy")
                .noneMatch(policy -> policy.id().equals(name))) {
            check.document("Policy", policyOf(check));
        }
        check.member(
                "CorsConfiguration",
                Map.of("CORSRules", List.of()),
                check.read(GetBucketCorsRequest.builder().bucket(name)));
        // A rule that expires objects deletes data.
        check.member(
                "LifecycleConfiguration",
                Map.of("Rules", List.of()),
                check.read(GetBucketLifecycleConfigurationRequest.builder().bucket(name)));
        if (check.expected().has("ServerSideEncryptionConfiguration")) {
            check.members(check.read(GetBucketEncryptionRequest.builder().bucket(name)));
        }
        if (check.expected().has("OwnershipControls")) {
            check.members(check.read(GetBucketOwnershipControlsRequest.builder().bucket(name)));
        }
        check.tags(check.read(GetBucketTaggingRequest.builder().bucket(name)).path("TagSet"));
    }

    private static JsonNode policyOf(Comparison check) {
        return check.read(GetBucketPolicyRequest.builder().bucket(check.id())).path("Policy");
    }

    private static void bucketPolicy(Comparison check) {
        check.ignore("Bucket");
        check.copies("PolicyDocument", List.of(Values.document(policyOf(check).asString(""))));
    }

    private static void repository(Comparison check) {
        JsonNode repository = check.model();
        check.ignore("EmptyOnDelete");
        check.document(
                "RepositoryPolicyText",
                check.read(GetRepositoryPolicyRequest.builder().repositoryName(check.id()))
                        .path("policyText"));
        check.exactly(
                "LifecyclePolicy",
                Values.document(check.expected().object("LifecyclePolicy").document("LifecyclePolicyText")),
                Values.document(check.read(GetLifecyclePolicyRequest.builder().repositoryName(check.id()))
                        .path("lifecyclePolicyText")
                        .asString("")));
        check.tagsOf(repository.path("repositoryArn").asString());
        check.members(repository);
    }

    private static void fileSystem(Comparison check) {
        JsonNode system = check.model();
        check.ignore(BYPASS);
        check.document(
                "FileSystemPolicy",
                check.read(DescribeFileSystemPolicyRequest.builder().fileSystemId(check.id()))
                        .path("Policy"));
        check.tags(system.path("Tags"));
        check.members(system);
    }

    private static void logGroup(Comparison check) {
        JsonNode group = check.model();
        // The CDK's LogRetention sets the retention of groups that declare none.
        if (check.expected().has("RetentionInDays")
                || !check.managed().anyNames("Custom::LogRetention", "LogGroupName", check.id())) {
            check.member("RetentionInDays", 0, group.path("retentionInDays"));
        }
        check.tagsOf(group.path("logGroupArn").asString());
        check.members(group);
    }

    private static void key(Comparison check) {
        String id = check.id();
        JsonNode key = check.require(DescribeKeyRequest.builder().keyId(id), "/KeyMetadata");
        if (key.path("KeyState").asString("").equals("PendingDeletion")) {
            throw new Comparison.DeletedException();
        }
        check.ignore(BYPASS, "PendingWindowInDays");
        check.member("Enabled", true, key.path("Enabled"));
        check.exactly(
                "KeyPolicy",
                Values.document(Objects.requireNonNullElse(
                        check.expected().document("KeyPolicy"), KeyPolicies.defaultPolicy(check.region()))),
                Values.document(
                        check.read(GetKeyPolicyRequest.builder().keyId(id).policyName("default"))
                                .path("Policy")
                                .asString("")));
        if (check.expected().has("EnableKeyRotation")) {
            JsonNode rotation = check.read(GetKeyRotationStatusRequest.builder().keyId(id));
            check.member("EnableKeyRotation", null, rotation.path("KeyRotationEnabled"));
            if (check.expected().flag("EnableKeyRotation", false)) {
                check.members(rotation);
            }
        }
        check.tagsOf(key.path("Arn").asString());
        check.members(key);
    }

    private static void secret(Comparison check) {
        JsonNode secret = check.model();
        check.ignore("GenerateSecretString");
        if (check.managed()
                .of("AWS::SecretsManager::ResourcePolicy")
                .noneMatch(policy -> policy.id().equals(check.id()))) {
            check.document("ResourcePolicy", secretPolicyOf(check));
        }
        check.tags(secret.path("Tags"));
        check.members(secret);
    }

    private static JsonNode secretPolicyOf(Comparison check) {
        return check.read(GetResourcePolicyRequest.builder().secretId(check.id()))
                .path("ResourcePolicy");
    }

    private static void secretPolicy(Comparison check) {
        check.ignore("SecretId", "BlockPublicPolicy");
        check.copies(
                "ResourcePolicy", List.of(Values.document(secretPolicyOf(check).asString(""))));
    }
}
