package io.gantry.control.services.cloudformation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.backup.BackupClient;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ecr.EcrClient;
import software.amazon.awssdk.services.efs.EfsClient;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CORSRule;

class StorageTypesTest {
    private static final String BUCKET = """
            Resources:
              Bucket:
                Type: AWS::S3::Bucket
                Properties:
                  BucketName: files
            """;
    private static final String EMPTIED = BUCKET + """
                  VersioningConfiguration: {Status: Enabled}
                  Tags: [{Key: "aws-cdk:auto-delete-objects", Value: "true"}]
              Empty:
                Type: Custom::S3AutoDeleteObjects
                Properties: {ServiceToken: !GetAtt Handler.Arn, BucketName: !Ref Bucket}
              Handler:
                Type: AWS::Lambda::Function
                Properties: {Code: {ZipFile: x}, Role: x}
            """;

    private final TestNode node = new TestNode();
    private final Stacks stacks = new Stacks(node);

    @Test
    void aBucketGetsAndLosesItsSettings() {
        S3Client s3 = s3();
        stacks.deploy("s", BUCKET + """
                      AccessControl: Private
                      CorsConfiguration:
                        CorsRules: [{Id: web, AllowedMethods: [PUT], AllowedOrigins: ["*"], ExposedHeaders: [ETag], MaxAge: 60}]
                      VersioningConfiguration: {Status: Enabled}
                      OwnershipControls: {Rules: [{ObjectOwnership: ObjectWriter}]}
                      PublicAccessBlockConfiguration: {BlockPublicAcls: true}
                      BucketEncryption:
                        ServerSideEncryptionConfiguration: [{ServerSideEncryptionByDefault: {SSEAlgorithm: "aws:kms"}}]
                      LifecycleConfiguration:
                        Rules:
                          - {Id: logs, Status: Enabled, Prefix: logs/, ExpirationInDays: 7, Transition: {StorageClass: GLACIER, TransitionInDays: 1}}
                          - {Status: Enabled, TagFilters: [{Key: a, Value: b}], NoncurrentVersionExpirationInDays: "3"}
                          - {Status: Enabled, AbortIncompleteMultipartUpload: {DaysAfterInitiation: 1}}
                      Tags: [{Key: team, Value: web}]
                  Policy:
                    Type: AWS::S3::BucketPolicy
                    Properties:
                      Bucket: !Ref Bucket
                      PolicyDocument:
                        Statement: [{Effect: Allow, Principal: "*", Action: "s3:GetObject", Resource: !Sub "${Bucket.Arn}/*"}]
                """).succeeded();
        assertThat(s3.getBucketCors(r -> r.bucket("files")).corsRules())
                .containsExactly(CORSRule.builder()
                        .id("web")
                        .allowedMethods("PUT")
                        .allowedOrigins("*")
                        .exposeHeaders("ETag")
                        .maxAgeSeconds(60)
                        .build());
        var rules = s3.getBucketLifecycleConfiguration(r -> r.bucket("files")).rules();
        assertThat(rules.get(0).filter().prefix()).isEqualTo("logs/");
        assertThat(rules.get(0).expiration().days()).isEqualTo(7);
        assertThat(rules.get(1).filter().and().tags().getFirst().value()).isEqualTo("b");
        assertThat(rules.get(1).noncurrentVersionExpiration().noncurrentDays()).isEqualTo(3);
        assertThat(s3.getBucketEncryption(r -> r.bucket("files")).toString()).contains("aws:kms");
        assertThat(s3.getBucketTagging(r -> r.bucket("files"))
                        .tagSet()
                        .getFirst()
                        .value())
                .isEqualTo("web");
        assertThat(s3.getBucketPolicy(r -> r.bucket("files")).policy()).contains("arn:aws:s3:::files/*");

        stacks.deploy("s", BUCKET).succeeded();
        assertThat(s3.getBucketVersioning(r -> r.bucket("files")).statusAsString())
                .isEqualTo("Suspended");
        assertThat(s3.getPublicAccessBlock(r -> r.bucket("files"))
                        .publicAccessBlockConfiguration()
                        .blockPublicPolicy())
                .isTrue();
        assertThatThrownBy(() -> s3.getBucketCors(r -> r.bucket("files"))).hasMessageContaining("does not exist");
        assertThatThrownBy(() -> s3.getBucketLifecycleConfiguration(r -> r.bucket("files")))
                .hasMessageContaining("does not exist");
        assertThatThrownBy(() -> s3.getBucketPolicy(r -> r.bucket("files"))).hasMessageContaining("does not exist");

        s3.putObject(r -> r.bucket("files").key("a"), RequestBody.fromString("a"));
        assertThat(stacks.delete("s").failures()).singleElement().asString().contains("BucketNotEmpty");
    }

    @Test
    void autoDeleteEmptiesABucketOnlyWithItsStack() {
        S3Client s3 = s3();
        stacks.deploy("s", EMPTIED).succeeded();
        s3.putObject(r -> r.bucket("files").key("a"), RequestBody.fromString("a"));
        s3.deleteObject(r -> r.bucket("files").key("a"));

        stacks.deploy("s", BUCKET).succeeded();
        assertThat(s3.listObjectVersions(r -> r.bucket("files")).versions()).hasSize(1);

        stacks.deploy("s", EMPTIED).succeeded();
        stacks.delete("s").succeeded();
        assertThat(s3.listBuckets().buckets()).isEmpty();
    }

    @Test
    void aRepositoryIsUpdatedInPlace() {
        EcrClient ecr = node.client(EcrClient.builder());
        String plain = """
                Outputs: {Uri: {Value: !GetAtt Images.RepositoryUri}}
                Resources:
                  Empty:
                    Type: Custom::ECRAutoDeleteImages
                    Properties: {ServiceToken: x, RepositoryName: !Ref Images}
                  Images:
                    Type: AWS::ECR::Repository
                    Properties:
                      Tags: [{Key: "aws-cdk:auto-delete-images", Value: "true"}]
                """;
        var created = stacks.deploy("Shop", plain + """
                      ImageTagMutability: IMMUTABLE
                      ImageScanningConfiguration: {ScanOnPush: true}
                      RepositoryPolicyText: {Statement: [{Effect: Allow, Principal: "*", Action: "ecr:BatchGetImage"}]}
                      LifecyclePolicy:
                        LifecyclePolicyText: '{"rules":[{"rulePriority":1,"selection":{"tagStatus":"any","countType":"imageCountMoreThan","countNumber":5},"action":{"type":"expire"}}]}'
                """).succeeded();
        String name = created.ids().get("Images");
        assertThat(created.outputs().get("Uri")).contains("/shop-images-");
        assertThat(ecr.getLifecyclePolicy(r -> r.repositoryName(name)).lifecyclePolicyText())
                .contains("imageCountMoreThan");
        assertThat(ecr.getRepositoryPolicy(r -> r.repositoryName(name)).policyText())
                .contains("BatchGetImage");

        assertThat(stacks.deploy("Shop", plain).succeeded().ids()).containsEntry("Images", name);
        assertThat(ecr.describeRepositories().repositories().getFirst().imageTagMutabilityAsString())
                .isEqualTo("MUTABLE");
        assertThatThrownBy(() -> ecr.getLifecyclePolicy(r -> r.repositoryName(name)))
                .hasMessageContaining("does not exist");

        ecr.putImage(r -> r.repositoryName(name).imageTag("v1").imageManifest("""
                {"schemaVersion": 2, "mediaType": "application/vnd.oci.image.index.v1+json", "manifests": []}"""));
        stacks.delete("Shop").succeeded();
        assertThat(ecr.describeRepositories().repositories()).isEmpty();
    }

    @Test
    void aFileSystemIsMountedAndBackedUp() {
        String template = """
                Parameters: {Days: {Type: Number}, Mode: {Type: String}}
                Resources:
                  Vpc: {Type: AWS::EC2::VPC, Properties: {CidrBlock: 10.0.0.0/16}}
                  Subnet: {Type: AWS::EC2::Subnet, Properties: {VpcId: !Ref Vpc, CidrBlock: 10.0.1.0/24}}
                  Data:
                    Type: AWS::EFS::FileSystem
                    Properties:
                      ThroughputMode: !Ref Mode
                      BackupPolicy: {Status: ENABLED}
                      LifecyclePolicies: [{TransitionToIA: AFTER_7_DAYS}]
                      FileSystemProtection: {ReplicationOverwriteProtection: DISABLED}
                      FileSystemPolicy: {Statement: [{Effect: Allow, Principal: {AWS: "*"}, Action: "elasticfilesystem:ClientMount"}]}
                      FileSystemTags: [{Key: Name, Value: !Ref Mode}]
                  Target:
                    Type: AWS::EFS::MountTarget
                    Properties: {FileSystemId: !Ref Data, SubnetId: !Ref Subnet, SecurityGroups: [!GetAtt Vpc.DefaultSecurityGroup]}
                  App:
                    Type: AWS::EFS::AccessPoint
                    Properties:
                      FileSystemId: !Ref Data
                      PosixUser: {Uid: "1000", Gid: "1000"}
                      RootDirectory: {Path: !Sub "/${Mode}"}
                  Vault: {Type: AWS::Backup::BackupVault, Properties: {BackupVaultName: main, BackupVaultTags: {mode: !Ref Mode}}}
                  Plan:
                    Type: AWS::Backup::BackupPlan
                    Properties:
                      BackupPlan:
                        BackupPlanName: daily
                        BackupPlanRule: [{RuleName: daily, TargetBackupVault: !Ref Vault, Lifecycle: {DeleteAfterDays: !Ref Days}}]
                  Selection:
                    Type: AWS::Backup::BackupSelection
                    Properties:
                      BackupPlanId: !Ref Plan
                      BackupSelection: {SelectionName: !Ref Mode, IamRoleArn: "arn:aws:iam::123456789012:role/backup", Resources: [!GetAtt Data.Arn]}
                """;
        EfsClient efs = node.client(EfsClient.builder());
        BackupClient backup = node.client(BackupClient.builder());
        var ids = stacks.deploy("s", template, "Days=7", "Mode=bursting")
                .succeeded()
                .ids();
        stacks.deploy("s", template, "Days=9", "Mode=elastic").succeeded();

        var fileSystem = efs.describeFileSystems(r -> r.fileSystemId(ids.get("Data")))
                .fileSystems()
                .getFirst();
        assertThat(List.of(fileSystem.name(), fileSystem.throughputModeAsString()))
                .containsOnly("elastic");
        assertThat(fileSystem.numberOfMountTargets()).isOne();
        assertThat(efs.describeAccessPoints(_ -> {}).accessPoints())
                .extracting(each -> each.rootDirectory().path())
                .containsExactly("/elastic");
        assertThat(backup.getBackupPlan(r -> r.backupPlanId(ids.get("Plan")))
                        .backupPlan()
                        .rules()
                        .getFirst()
                        .lifecycle()
                        .deleteAfterDays())
                .isEqualTo(9);
        assertThat(backup.listBackupSelections(r -> r.backupPlanId(ids.get("Plan")))
                        .backupSelectionsList())
                .extracting(each -> each.selectionName())
                .containsExactly("elastic");

        stacks.delete("s").succeeded();
        assertThat(efs.describeFileSystems().fileSystems()).isEmpty();
        assertThat(backup.listBackupPlans().backupPlansList()).isEmpty();
    }

    @Test
    void theDefaultGroupIsRestrictedAndRestored() {
        String vpc = """
                Outputs: {Group: {Value: !GetAtt Vpc.DefaultSecurityGroup}}
                Resources:
                  Vpc: {Type: AWS::EC2::VPC, Properties: {CidrBlock: 10.0.0.0/16}}
                """;
        String id = stacks.deploy("s", vpc + """
                  Restrict:
                    Type: Custom::VpcRestrictDefaultSG
                    Properties: {ServiceToken: x, DefaultSecurityGroupId: !GetAtt Vpc.DefaultSecurityGroup, Account: !Ref AWS::AccountId}
                """).succeeded().outputs().get("Group");
        Ec2Client ec2 = node.client(Ec2Client.builder());
        Supplier<List<Integer>> rules = () -> {
            var group = ec2.describeSecurityGroups(r -> r.groupIds(id))
                    .securityGroups()
                    .getFirst();
            return List.of(
                    group.ipPermissions().size(), group.ipPermissionsEgress().size());
        };
        assertThat(rules.get()).containsExactly(0, 0);
        stacks.deploy("s", vpc).succeeded();
        assertThat(rules.get()).containsExactly(1, 1);
    }

    private S3Client s3() {
        return node.client(S3Client.builder().forcePathStyle(true));
    }
}
