package io.gantry.control.services.cloudformation;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.TestNode;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.cloudformation.model.StackResourceDriftStatus;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.PlacementStrategy;
import software.amazon.awssdk.services.iam.IamClient;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.sns.SnsClient;

final class DriftTest {
    private static final String OPEN = """
            {"Version":"2012-10-17","Statement":[{"Effect":"Allow","Principal":{"AWS":"arn:aws:iam::000000000000:root"},"Action":"%s","Resource":"%s"}]}""";
    private static final String GROUPS = """
Resources:
  Vpc: {Type: AWS::EC2::VPC, Properties: {CidrBlock: 10.0.0.0/16}}
  Peer: {Type: AWS::EC2::SecurityGroup, Properties: {GroupName: peer, GroupDescription: peer, VpcId: !Ref Vpc}}
  Group:
    Type: AWS::EC2::SecurityGroup
    DependsOn: Peer
    Properties:
      GroupDescription: db
      VpcId: !Ref Vpc
      SecurityGroupIngress:
        - {IpProtocol: 6, FromPort: "5432", ToPort: 5432, CidrIp: 10.0.0.7/16}
        - {IpProtocol: -1, FromPort: 0, ToPort: 65535, SourceSecurityGroupName: peer, Description: all}
        - {IpProtocol: ICMP, CidrIpv6: "2001:DB8::/32"}
  Egress: {Type: AWS::EC2::SecurityGroupEgress, Properties: {GroupId: !Ref Group, IpProtocol: tcp, FromPort: 443, ToPort: 443, DestinationSecurityGroupId: !Ref Peer}}
""";
    private static final String ROLE = """
Resources:
  Role:
    Type: AWS::IAM::Role
    Properties:
      RoleName: app
      ManagedPolicyArns: [arn:aws:iam::aws:policy/ReadOnlyAccess]
      AssumeRolePolicyDocument: {Statement: {Effect: Allow, Principal: {Service: [ecs-tasks.amazonaws.com]}, Action: "sts:AssumeRole"}}
      Policies: [{PolicyName: own, PolicyDocument: {Statement: [{Effect: Allow, Action: ["s3:GetObject"], Resource: "arn:aws:s3:::a+b/100%"}]}}]
  Extra: {Type: AWS::IAM::Policy, Properties: {PolicyName: extra, Roles: [!Ref Role], PolicyDocument: {Statement: [{Effect: Allow, Action: "s3:ListBucket", Resource: "*"}]}}}
  Managed: {Type: AWS::IAM::ManagedPolicy, Properties: {Roles: [!Ref Role], PolicyDocument: {Statement: [{Effect: Allow, Action: "sqs:SendMessage", Resource: "*"}]}}}
""";

    private final TestNode node = new TestNode();
    private final Stacks stacks = new Stacks(node);

    /** The resources that are not in sync, each with its status and differences. */
    private List<String> findings() {
        return stacks.drift("s").values().stream()
                .filter(each -> each.stackResourceDriftStatus() != StackResourceDriftStatus.IN_SYNC)
                .map(each -> each.logicalResourceId()
                        + ' '
                        + each.stackResourceDriftStatus()
                        + each.propertyDifferences().stream()
                                .map(it -> " " + it.differenceType() + ' '
                                        + it.propertyPath().replaceAll("/\\d+", "/N"))
                                .collect(Collectors.joining()))
                .sorted()
                .toList();
    }

    private String status() {
        return stacks.describe("s").driftInformation().stackDriftStatusAsString();
    }

    @Test
    @SuppressWarnings("unchecked") // Builders of the SDK take several lambdas as an array.
    void findsRulesThatNoStackDeclares() {
        Ec2Client ec2 = node.client(Ec2Client.builder());
        Map<String, String> ids = stacks.deploy("s", GROUPS).succeeded().ids();
        String group = ids.get("Group");
        stacks.deploy("other", """
Resources: {Rule: {Type: AWS::EC2::SecurityGroupIngress, Properties: {GroupId: %s, IpProtocol: udp, FromPort: 53, ToPort: 53, CidrIp: 10.1.0.0/16}}}
""".formatted(group)).succeeded();
        assertThat(findings()).isEmpty();
        assertThat(status()).isEqualTo("IN_SYNC");

        ec2.authorizeSecurityGroupIngress(r ->
                r.groupId(group).ipProtocol("tcp").fromPort(5432).toPort(5432).cidrIp("0.0.0.0/0"));
        ec2.modifySecurityGroupRules(r -> r.groupId(group)
                .securityGroupRules(update -> update.securityGroupRuleId(ids.get("Egress"))
                        .securityGroupRule(rule ->
                                rule.ipProtocol("tcp").fromPort(443).toPort(444).referencedGroupId(ids.get("Peer")))));
        assertThat(findings())
                .containsExactly("Egress MODIFIED NOT_EQUAL /ToPort", "Group MODIFIED ADD /SecurityGroupIngress/N");
        assertThat(stacks.drift("s")
                        .get("Group")
                        .propertyDifferences()
                        .getFirst()
                        .actualValue())
                .contains("0.0.0.0/0");
        assertThat(status()).isEqualTo("DRIFTED");

        ec2.revokeSecurityGroupEgress(r -> r.groupId(group).securityGroupRuleIds(ids.get("Egress")));
        assertThat(findings()).contains("Egress DELETED");
    }

    @Test
    void findsPoliciesThatWereAddedOrChanged() {
        IamClient iam = node.client(IamClient.builder());
        String everything = "{\"Statement\":[{\"Effect\":\"Allow\",\"Action\":\"*\",\"Resource\":\"*\"}]}";
        String managed = stacks.deploy("s", ROLE).succeeded().ids().get("Managed");
        assertThat(findings()).isEmpty();

        iam.attachRolePolicy(r -> r.roleName("app").policyArn("arn:aws:iam::aws:policy/AdministratorAccess"));
        iam.putRolePolicy(r -> r.roleName("app").policyName("new").policyDocument(everything));
        iam.putRolePolicy(r -> r.roleName("app").policyName("extra").policyDocument(everything));
        iam.createPolicyVersion(
                r -> r.policyArn(managed).policyDocument(everything).setAsDefault(true));
        iam.updateAssumeRolePolicy(r -> r.roleName("app").policyDocument("""
                {"Statement":[{"Effect":"Allow","Principal":{"Service":"ecs-tasks.amazonaws.com","AWS":"*"},"Action":"sts:AssumeRole"}]}"""));
        assertThat(findings())
                .containsExactly(
                        "Extra MODIFIED NOT_EQUAL /PolicyDocument/Statement/N/Action",
                        "Managed MODIFIED NOT_EQUAL /PolicyDocument/Statement/N/Action",
                        "Role MODIFIED ADD /AssumeRolePolicyDocument/Statement/N/Principal/AWS ADD /ManagedPolicyArns/N ADD /Policies/new");
    }

    @Test
    void findsAPolicyOnAResourceThatDeclaresNone() {
        Map<String, String> ids = stacks.deploy("s", """
Resources:
  Bucket: {Type: AWS::S3::Bucket, Properties: {BucketName: files, Tags: [{Key: team, Value: a}]}}
  Topic: {Type: AWS::SNS::Topic}
  Logs: {Type: AWS::Logs::LogGroup, Properties: {Tags: [{Key: team, Value: a}]}}
""").succeeded().ids();
        assertThat(findings()).isEmpty();

        S3Client s3 = node.client(S3Client.builder());
        s3.putBucketPolicy(r -> r.bucket("files").policy(OPEN.formatted("s3:GetObject", "arn:aws:s3:::files/*")));
        s3.putPublicAccessBlock(r -> r.bucket("files")
                .publicAccessBlockConfiguration(
                        it -> it.blockPublicAcls(true).ignorePublicAcls(true).restrictPublicBuckets(true)));
        s3.deleteBucketTagging(r -> r.bucket("files"));
        node.client(SnsClient.builder())
                .setTopicAttributes(r -> r.topicArn(ids.get("Topic"))
                        .attributeName("Policy")
                        .attributeValue(OPEN.formatted("sns:Publish", ids.get("Topic"))));
        assertThat(findings())
                .containsExactly(
                        "Bucket MODIFIED ADD /Policy NOT_EQUAL /PublicAccessBlockConfiguration/BlockPublicPolicy REMOVE /Tags/team",
                        "Topic MODIFIED ADD /Policy");
    }

    @Test
    void aFeatureThatIsSwitchedOffIsNoDrift() {
        stacks.deploy("s", """
Resources:
  Vpc: {Type: AWS::EC2::VPC, Properties: {CidrBlock: 10.0.0.0/16}}
  A: {Type: AWS::EC2::Subnet, Properties: {VpcId: !Ref Vpc, CidrBlock: 10.0.0.0/24, AvailabilityZone: us-east-1a}}
  B: {Type: AWS::EC2::Subnet, Properties: {VpcId: !Ref Vpc, CidrBlock: 10.0.1.0/24, AvailabilityZone: us-east-1b}}
  Balancer: {Type: AWS::ElasticLoadBalancingV2::LoadBalancer, Properties: {Scheme: internal, Subnets: [!Ref A, !Ref B]}}
  Listener:
    Type: AWS::ElasticLoadBalancingV2::Listener
    Properties:
      LoadBalancerArn: !Ref Balancer
      Port: 8000
      Protocol: HTTP
      MutualAuthentication: {Mode: "off"}
      DefaultActions: [{Type: fixed-response, FixedResponseConfig: {StatusCode: 404}}]
""").succeeded();
        assertThat(findings()).isEmpty();
    }

    @Test
    void theOrderOfPlacementStrategiesCounts() {
        stacks.deploy("s", """
            Resources:
              Cluster: {Type: AWS::ECS::Cluster, Properties: {ClusterName: c}}
              Definition: {Type: AWS::ECS::TaskDefinition, Properties: {ContainerDefinitions: [{Name: a, Image: a, Memory: 8}]}}
              Service:
                Type: AWS::ECS::Service
                Properties:
                  ServiceName: web
                  Cluster: !Ref Cluster
                  TaskDefinition: !Ref Definition
                  DesiredCount: 0
                  PlacementStrategies: [{Type: spread, Field: instanceId}, {Type: random}]
            """).succeeded();
        assertThat(findings()).isEmpty();

        node.client(EcsClient.builder())
                .updateService(r -> r.cluster("c")
                        .service("web")
                        .placementStrategy(
                                PlacementStrategy.builder().type("random").build(),
                                PlacementStrategy.builder()
                                        .type("spread")
                                        .field("instanceId")
                                        .build()));
        assertThat(findings())
                .singleElement()
                .asString()
                .startsWith("Service MODIFIED NOT_EQUAL /PlacementStrategy/N/Type");
    }

    @Test
    void whatIsNotComparedIsNotInSync() {
        stacks.deploy("s", """
Parameters: {Note: {Type: String, NoEcho: true}}
Resources:
  Secret: {Type: AWS::SecretsManager::Secret, Properties: {SecretString: value}}
  Bus: {Type: AWS::Events::EventBus, Properties: {Name: bus}}
  Topic: {Type: AWS::SNS::Topic, Properties: {DisplayName: !Ref Note}}
""", "Note=confidential").succeeded();
        assertThat(findings()).containsExactly("Bus NOT_CHECKED", "Secret NOT_CHECKED");
        assertThat(stacks.drift("s").get("Secret").driftStatusReason()).contains("SecretString");
        assertThat(stacks.drift("s").toString()).doesNotContain("confidential");
        assertThat(status()).isEqualTo("NOT_CHECKED");

        stacks.client.detectStackDrift(r -> r.stackName("s").logicalResourceIds("Topic"));
        assertThat(status()).isEqualTo("NOT_CHECKED");
    }
}
