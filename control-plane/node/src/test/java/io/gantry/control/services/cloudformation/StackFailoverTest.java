package io.gantry.control.services.cloudformation;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.TestNode;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.Changes;
import io.gantry.control.kernel.state.State;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.iam.IamClient;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;

/** Another leader takes over after each command, later than the results of calls usually last. */
class StackFailoverTest {
    private static final Duration OUTAGE = Duration.ofHours(1);

    private static final String SMALL = """
            Parameters:
              Net: {Type: String, Default: "1"}
              Days: {Type: Number, Default: 1}
            Resources:
              Vpc:
                Type: AWS::EC2::VPC
                Properties: {CidrBlock: !Sub "10.${Net}.0.0/16"}
              Definition:
                Type: AWS::ECS::TaskDefinition
                Properties:
                  Family: app
                  ContainerDefinitions: [{Name: app, Image: !Sub "image:${Net}", Memory: 64}]
              Logs:
                Type: AWS::Logs::LogGroup
                DependsOn: [Vpc, Definition]
                Properties: {LogGroupName: logs, RetentionInDays: !Ref Days}
            """;

    private static final String LARGE = SMALL + """
                      A:
                        Type: AWS::EC2::Subnet
                        Properties: {VpcId: !Ref Vpc, CidrBlock: !Sub "10.${Net}.1.0/24", AvailabilityZone: us-east-1a}
                      B:
                        Type: AWS::EC2::Subnet
                        Properties: {VpcId: !Ref Vpc, CidrBlock: !Sub "10.${Net}.2.0/24", AvailabilityZone: us-east-1b}
                      Group:
                        Type: AWS::EC2::SecurityGroup
                        Properties:
                          GroupDescription: web
                          VpcId: !Ref Vpc
                          SecurityGroupIngress: [{IpProtocol: tcp, FromPort: 80, ToPort: 80, CidrIp: 0.0.0.0/0}]
                      Targets:
                        Type: AWS::ElasticLoadBalancingV2::TargetGroup
                        Properties: {VpcId: !Ref Vpc, Port: 80, Protocol: HTTP, TargetType: ip}
                      Role:
                        Type: AWS::IAM::Role
                        Properties:
                          AssumeRolePolicyDocument:
                            Statement: [{Effect: Allow, Action: "sts:AssumeRole", Principal: {Service: ecs-tasks.amazonaws.com}}]
                          Policies:
                            - PolicyName: !Sub "p${Net}"
                              PolicyDocument: {Statement: [{Effect: Allow, Action: "logs:*", Resource: "*"}]}
                      Secret:
                        Type: AWS::SecretsManager::Secret
                        Properties: {GenerateSecretString: {PasswordLength: !Sub "2${Net}"}}
                      Cluster:
                        Type: AWS::ECS::Cluster
                      Service:
                        Type: AWS::ECS::Service
                        Properties: {Cluster: !Ref Cluster, TaskDefinition: !Ref Definition, DesiredCount: 0}
                    """;

    private final TestNode node = new TestNode();
    private final Stacks stacks = new Stacks(node);
    private final List<State> states = new ArrayList<>();

    @Test
    void aCreationMakesNothingTwice() throws IOException {
        everyStep(() -> stacks.begin("s", SMALL), "CREATE_COMPLETE", "[10.1.0.0/16] [app:1] [1] 0");
    }

    @Test
    @Tag("slow")
    void everyOperationGoesOn() throws IOException {
        everyStep(() -> stacks.begin("s", LARGE), "CREATE_COMPLETE", "[10.1.0.0/16] [app:1] [1] 7");
        everyStep(() -> stacks.begin("s", LARGE, "Net=2", "Days=3"), "UPDATE_COMPLETE", "[10.2.0.0/16] [app:2] [3] 7");
        everyStep(
                () -> stacks.begin("s", LARGE, "Net=3", "Days=2"),
                "UPDATE_ROLLBACK_COMPLETE",
                "[10.2.0.0/16] [app:2] [3] 7");
        String id = stacks.describe("s").stackId();
        everyStep(
                () -> {
                    stacks.client.deleteStack(r -> r.stackName(id));
                    return id;
                },
                "DELETE_COMPLETE",
                "[] [] [] 0");
        everyStep(() -> stacks.begin("t", LARGE, "Days=2"), "ROLLBACK_COMPLETE", "[] [] [] 0");
    }

    @BeforeEach
    void recordStates() {
        node.log.addListener(new Replica.Listener() {
            @Override
            public void applied(State state, Changes changes) {
                states.add(state);
            }

            @Override
            public void restored(State state) {}
        });
    }

    private void everyStep(Supplier<String> operation, String status, String inventory) throws IOException {
        String id = operation.get();
        states.clear();
        Stacks.Result undisturbed = stacks.await(id);
        assertThat(undisturbed.status()).as("%s", undisturbed).isEqualTo(status);
        assertThat(states).hasSizeGreaterThan(10);
        for (State state : List.copyOf(states)) {
            TestNode next = node.successor(state, OUTAGE);
            Stacks.Result result = new Stacks(next).await(id);
            assertThat(result.status() + ' ' + inventory(next))
                    .as("after command %d: %s", state.sequence(), result)
                    .isEqualTo(status + ' ' + inventory);
        }
    }

    /** VPCs, task definitions, retentions, and the number of the other resources. */
    private static String inventory(TestNode node) {
        Ec2Client ec2 = node.client(Ec2Client.builder());
        EcsClient ecs = node.client(EcsClient.builder());
        long others = ec2.describeSubnets().subnets().stream()
                        .filter(each -> each.cidrBlock().startsWith("10."))
                        .count()
                + ec2.describeSecurityGroups().securityGroups().stream()
                        .filter(each -> each.description().equals("web"))
                        .count()
                + node.client(ElasticLoadBalancingV2Client.builder())
                        .describeTargetGroups()
                        .targetGroups()
                        .size()
                + node.client(IamClient.builder()).listRoles().roles().stream()
                        .filter(each -> each.roleName().contains("-Role-"))
                        .count()
                + node.client(SecretsManagerClient.builder())
                        .listSecrets()
                        .secretList()
                        .size()
                + ecs.listClusters().clusterArns().stream()
                        .filter(arn -> arn.contains("-Cluster-"))
                        .count();
        return "%s %s %s %d"
                .formatted(
                        ec2.describeVpcs().vpcs().stream()
                                .filter(each -> !each.isDefault())
                                .map(each -> each.cidrBlock())
                                .toList(),
                        ecs.listTaskDefinitions().taskDefinitionArns().stream()
                                .map(arn -> arn.replaceAll(".*/", ""))
                                .toList(),
                        node.client(CloudWatchLogsClient.builder()).describeLogGroups().logGroups().stream()
                                .map(each -> each.retentionInDays())
                                .toList(),
                        others);
    }
}
