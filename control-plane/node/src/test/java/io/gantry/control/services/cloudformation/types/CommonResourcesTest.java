package io.gantry.control.services.cloudformation.types;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.iam.IamClient;

/** The smaller resources that public stacks have beside their services. */
final class CommonResourcesTest {
    private final TestStack stack = new TestStack();

    @Test
    void aDualStackVpcWithAPeerAndAFlowLog() {
        stack.node.waive("ec2:FlowLogs");
        stack.deploy("""
Vpc: {Type: AWS::EC2::VPC, Properties: {CidrBlock: 10.0.0.0/16}}
Other: {Type: AWS::EC2::VPC, Properties: {CidrBlock: 10.1.0.0/16}}
Range: {Type: AWS::EC2::VPCCidrBlock, Properties: {VpcId: !Ref Vpc, AmazonProvidedIpv6CidrBlock: true}}
Subnet:
  Type: AWS::EC2::Subnet
  DependsOn: Range
  Properties: {VpcId: !Ref Vpc, CidrBlock: 10.0.0.0/24, AssignIpv6AddressOnCreation: true, Ipv6CidrBlock: !Select [1, !Cidr [!Select [0, !GetAtt Vpc.Ipv6CidrBlocks], 2, 64]]}
Egress: {Type: AWS::EC2::EgressOnlyInternetGateway, Properties: {VpcId: !Ref Vpc}}
Peering: {Type: AWS::EC2::VPCPeeringConnection, Properties: {VpcId: !Ref Vpc, PeerVpcId: !Ref Other}}
Table: {Type: AWS::EC2::RouteTable, Properties: {VpcId: !Ref Vpc}}
Out: {Type: AWS::EC2::Route, Properties: {RouteTableId: !Ref Table, DestinationIpv6CidrBlock: '::/0', EgressOnlyInternetGatewayId: !Ref Egress}}
Across: {Type: AWS::EC2::Route, Properties: {RouteTableId: !Ref Table, DestinationCidrBlock: 10.1.0.0/16, VpcPeeringConnectionId: !Ref Peering}}
Flows: {Type: AWS::EC2::FlowLog, Properties: {ResourceId: !Ref Vpc, ResourceType: VPC, TrafficType: ALL, LogGroupName: flows}}
Group: {Type: AWS::ResourceGroups::Group, Properties: {Name: all}}
""");
        Ec2Client ec2 = stack.node.client(Ec2Client.builder());
        assertThat(ec2.describeRouteTables(r -> r.routeTableIds(stack.id("Table")))
                        .routeTables()
                        .getFirst()
                        .routes())
                .extracting(each -> each.stateAsString())
                .containsExactly("active", "active", "active");
        assertThat(ec2.describeSubnets(r -> r.subnetIds(stack.id("Subnet")))
                        .subnets()
                        .getFirst()
                        .ipv6CidrBlockAssociationSet()
                        .getFirst()
                        .ipv6CidrBlock())
                .endsWith("01::/64");
        assertThat(ec2.describeFlowLogs().flowLogs().getFirst().deliverLogsStatus())
                .isEqualTo("FAILED");
        stack.delete();
        assertThat(ec2.describeVpcs().vpcs()).hasSize(1);
    }

    @Test
    void whatTheCdkWrites() {
        stack.deploy("""
Token: {Type: AWS::SecretsManager::Secret, Properties: {GenerateSecretString: {}}}
User: {Type: AWS::IAM::User}
Key: {Type: AWS::IAM::AccessKey, Properties: {UserName: !Ref User}}
Retention: {Type: Custom::LogRetention, Properties: {ServiceToken: unused, LogGroupName: app, RetentionInDays: 3}}
Cluster: {Type: AWS::ECS::Cluster}
Task: {Type: AWS::ECS::TaskDefinition, Properties: {ContainerDefinitions: [{Name: web, Image: web, Memory: 32}]}}
Provider: {Type: AWS::ECS::CapacityProvider, Properties: {AutoScalingGroupProvider: {AutoScalingGroupArn: pool}}}
App: {Type: AWS::ECS::Service, Properties: {Cluster: !Ref Cluster, TaskDefinition: !Ref Task, DesiredCount: 0, CapacityProviderStrategy: [{CapacityProvider: !Ref Provider, Weight: 1}]}}
Late: {Type: AWS::ECS::ClusterCapacityProviderAssociations, DependsOn: Key, Properties: {Cluster: !Ref Cluster, CapacityProviders: [!Ref Provider], DefaultCapacityProviderStrategy: []}}
""", "Key.SecretAccessKey");
        assertThat(stack.id("Token")).matches(".*:secret:Token-\\w+-\\w{6}");
        assertThat(stack.attribute("Key.SecretAccessKey")).hasSize(40);
        stack.delete();
        assertThat(stack.node
                        .client(CloudWatchLogsClient.builder())
                        .describeLogGroups()
                        .logGroups()
                        .getFirst()
                        .retentionInDays())
                .isEqualTo(3);
    }

    @Test
    void aPolicyNeitherOverwritesNorDeletesAnotherOfItsName() {
        IamClient iam = stack.node.client(IamClient.builder());
        String document = "{\"Statement\":{\"Effect\":\"Deny\",\"Action\":\"*\",\"Resource\":\"*\"}}";
        iam.createUser(r -> r.userName("ann"));
        iam.putUserPolicy(r -> r.userName("ann").policyName("taken").policyDocument(document));
        String policy = "Policy: {Type: AWS::IAM::Policy, Properties: {PolicyName: own, Users: [ann], PolicyDocument: "
                + document.replace("Deny", "Allow")
                + "}}\n";
        stack.deploy(policy);
        assertThat(stack.fail(policy.replace("own", "taken"))).contains("taken of ann already exists");
        assertThat(stack.fail(policy + "Second" + policy.replace("own", "taken")))
                .contains("already exists");
        stack.delete();
        assertThat(iam.listUserPolicies(r -> r.userName("ann")).policyNames()).containsExactly("taken");
        assertThat(iam.getUserPolicy(r -> r.userName("ann").policyName("taken")).policyDocument())
                .contains("Deny");
    }

    @Test
    void aTaskSetIsCreatedAfterTheListenerOfItsGroup() {
        stack.deploy("""
Vpc: {Type: AWS::EC2::VPC, Properties: {CidrBlock: 10.0.0.0/16}}
Subnet: {Type: AWS::EC2::Subnet, Properties: {VpcId: !Ref Vpc, CidrBlock: 10.0.0.0/24}}
Group: {Type: AWS::ElasticLoadBalancingV2::TargetGroup, Properties: {VpcId: !Ref Vpc, Port: 80, Protocol: TCP, TargetType: ip}}
Cluster: {Type: AWS::ECS::Cluster}
Task: {Type: AWS::ECS::TaskDefinition, Properties: {NetworkMode: awsvpc, ContainerDefinitions: [{Name: web, Image: web, Memory: 32, PortMappings: [{ContainerPort: 80}]}]}}
App: {Type: AWS::ECS::Service, Properties: {Cluster: !Ref Cluster, DesiredCount: 0, DeploymentController: {Type: EXTERNAL}}}
Set: {Type: AWS::ECS::TaskSet, Properties: {Cluster: !Ref Cluster, Service: !Ref App, TaskDefinition: !Ref Task, NetworkConfiguration: {AwsVpcConfiguration: {Subnets: [!Ref Subnet]}}, LoadBalancers: [{ContainerName: web, ContainerPort: 80, TargetGroupArn: !Ref Group}]}}
User: {Type: AWS::IAM::User, DependsOn: [Group, Subnet, Task]}
Balancer: {Type: AWS::ElasticLoadBalancingV2::LoadBalancer, DependsOn: User, Properties: {Type: network, Subnets: [!Ref Subnet]}}
Listener: {Type: AWS::ElasticLoadBalancingV2::Listener, Properties: {LoadBalancerArn: !Ref Balancer, Port: 80, Protocol: TCP, DefaultActions: [{Type: forward, TargetGroupArn: !Ref Group}]}}
""");
        assertThat(stack.id("Set")).contains("ecs-svc/");
    }
}
