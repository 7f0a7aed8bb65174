package io.gantry.control.services.cloudformation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.gantry.control.TestNode;
import io.gantry.control.aws.core.Waivers;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;

final class MissingWaiversTest {
    private static final String MAIL =
            "  Topic: {Type: AWS::SNS::Topic, Properties: {DisplayName: one, Subscription: [{Protocol: email, Endpoint: a@example.com}]}}\n";

    private final TestNode node = new TestNode();
    private final Stacks stacks = new Stacks(node);

    /** The names in the one command of a rejection. */
    private static String[] waiversOf(ThrowingCallable request) {
        String message = catchThrowableOfType(AwsServiceException.class, request)
                .awsErrorDetails()
                .errorMessage();
        assertThat(message).containsOnlyOnce("gantry waivers add ");
        return message.replaceFirst(".*gantry waivers add ", "").split(" ", -1);
    }

    private String[] waiversOfChangeSet(String template) {
        return waiversOf(() -> stacks.client.createChangeSet(
                r -> r.stackName("s").changeSetName("c").changeSetType("CREATE").templateBody(template)));
    }

    @Test
    void oneCommandCoversTypesPropertiesServicesAndNestedStacks() {
        S3Client s3 = node.client(S3Client.builder().forcePathStyle(true));
        s3.createBucket(r -> r.bucket("templates"));
        s3.putObject(r -> r.bucket("templates").key("child"), RequestBody.fromString("""
Parameters: {Key: {Type: String}, Queue: {Type: String, Default: "no"}}
Conditions: {Never: !Equals [!Ref Queue, "yes"]}
Resources:
  Acl: {Type: AWS::WAFv2::IPSet}
  Unused: {Type: AWS::Kinesis::Stream, Condition: Never}
  Vault: {Type: AWS::Backup::BackupVault, Properties: {BackupVaultName: vault, EncryptionKeyArn: !Ref Key}}
"""));
        String template = """
Resources:
  Cdn: {Type: AWS::CloudFront::Distribution}
  Key: {Type: AWS::KMS::Key}
  Alias: {Type: AWS::KMS::Alias, Properties: {AliasName: alias/app, TargetKeyId: !Ref Key}}
  ByAlias: {Type: AWS::SecretsManager::Secret, DependsOn: Alias, Properties: {KmsKeyId: alias/app}}
  ByRef: {Type: AWS::SecretsManager::Secret, Properties: {KmsKeyId: !GetAtt Key.Arn}}
  Logs: {Type: AWS::Logs::LogGroup, Properties: {KmsKeyId: !GetAtt Key.Arn}}
  Child: {Type: AWS::CloudFormation::Stack, Properties: {TemplateURL: "s3://templates/child", Parameters: {Key: !GetAtt Key.Arn}}}
""" + MAIL;

        String[] names = waiversOfChangeSet(template);
        assertThat(names)
                .containsExactlyInAnyOrder(
                        "AWS::CloudFront::Distribution",
                        "AWS::Logs::LogGroup.KmsKeyId",
                        "AWS::WAFv2::IPSet",
                        "backup:EncryptionKeyArn",
                        "sns:Email");
        assertThat(stacks.client.describeStacks().stacks()).isEmpty();

        node.waive(names);
        stacks.deploy("s", template).succeeded();
    }

    @Test
    void promisesThatNobodyWouldMissInTimeNeedWaivers() {
        String[] names = waiversOfChangeSet("""
Resources:
  Vpc: {Type: AWS::EC2::VPC, Properties: {CidrBlock: 10.0.0.0/16}}
  Flows: {Type: AWS::EC2::FlowLog, Properties: {ResourceId: !Ref Vpc, ResourceType: VPC, TrafficType: ALL, LogGroupName: flows}}
  Handle: {Type: AWS::CloudFormation::WaitConditionHandle}
  Booted: {Type: AWS::CloudFormation::WaitCondition, Properties: {Handle: !Ref Handle, Timeout: 60}}
  Signalled: {Type: AWS::CloudFormation::WaitCondition, CreationPolicy: {ResourceSignal: {Timeout: PT5M}}}
  Bastion: {Type: AWS::EC2::Instance, CreationPolicy: {ResourceSignal: {}}, Properties: {ImageId: ami-12345678}}
  Hosts:
    Type: AWS::EC2::LaunchTemplate
    Properties: {LaunchTemplateData: {UserData: {Fn::Base64: !Ref Handle}, BlockDeviceMappings: [{DeviceName: a, Ebs: {Encrypted: true}}]}}
  Group:
    Type: AWS::AutoScaling::AutoScalingGroup
    CreationPolicy: {ResourceSignal: {Count: 1}}
    Properties:
      MinSize: 0
      MaxSize: 1
      LaunchTemplate: {LaunchTemplateId: !Ref Hosts, Version: !GetAtt Hosts.LatestVersionNumber}
      HealthCheckType: ELB
      MaxInstanceLifetime: 86400
      NotificationConfigurations: [{TopicARN: !Ref Topic}]
  Hook:
    Type: AWS::AutoScaling::LifecycleHook
    Properties: {AutoScalingGroupName: !Ref Group, LifecycleTransition: "autoscaling:EC2_INSTANCE_LAUNCHING", NotificationTargetARN: !Ref Topic}
  Topic: {Type: AWS::SNS::Topic, Properties: {DeliveryStatusLogging: [{Protocol: sqs}]}}
  Balancer:
    Type: AWS::ElasticLoadBalancingV2::LoadBalancer
    Properties: {LoadBalancerAttributes: [{Key: connection_logs.s3.enabled, Value: true}]}
""");
        assertThat(names)
                .containsExactlyInAnyOrder(
                        "ec2:FlowLogs",
                        "AWS::CloudFormation::WaitCondition",
                        "AWS::CloudFormation::WaitCondition.CreationPolicy",
                        "AWS::EC2::Instance.CreationPolicy",
                        "ec2:EncryptedBlockDevices",
                        "AWS::AutoScaling::AutoScalingGroup.CreationPolicy",
                        "AWS::AutoScaling::AutoScalingGroup.NotificationConfigurations",
                        "autoscaling:HealthCheckType",
                        "autoscaling:MaxInstanceLifetime",
                        "autoscaling:LaunchHooks",
                        "autoscaling:NotificationTargetARN",
                        "AWS::SNS::Topic.DeliveryStatusLogging",
                        "elasticloadbalancing:OtherLogs");
        node.waive(names);
    }

    @Test
    void anUpdateNeedsWaiversOnlyForWhatItChanges() {
        node.waive("sns:Email");
        stacks.deploy("s", "Resources:\n" + MAIL).succeeded();
        node.submit(Waivers.WAIVERS.deletion("sns:Email"));

        stacks.deploy("s", "Resources:\n" + MAIL.replace("one", "two")).succeeded();
        assertThat(waiversOf(() -> stacks.deploy("s", "Resources:\n" + MAIL.replace("a@", "b@"))))
                .containsExactly("sns:Email");
    }

    @Test
    void whatCannotBeWaivedIsReportedBesideTheCommand() {
        String template = "Resources:\n  Guard: {Type: AWS::ECS::SomePolicy}\n" + MAIL;
        assertThat(waiversOfChangeSet(template)).containsExactly("sns:Email");
        assertThatThrownBy(() -> stacks.deploy("s", template))
                .hasMessageContaining("Unrecognized resource types: [AWS::ECS::SomePolicy]");
    }
}
