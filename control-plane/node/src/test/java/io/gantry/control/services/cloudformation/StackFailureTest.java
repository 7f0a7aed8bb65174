package io.gantry.control.services.cloudformation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.cloudformation.CloudFormationClient;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ecs.EcsClient;

/** What follows a failure, a cancellation or a timeout. */
class StackFailureTest {
    /** A retention of 2 days is rejected, after the group has been created. */
    private static final String GROUPS = """
            Parameters:
              Name: {Type: String, Default: a}
              Days: {Type: Number, Default: 1}
              Policy: {Type: String, Default: Delete}
            Resources:
              First:
                Type: AWS::Logs::LogGroup
                DeletionPolicy: !Ref Policy
                Properties: {LogGroupName: !Ref Name}
              Second:
                Type: AWS::Logs::LogGroup
                DependsOn: First
                Properties: {LogGroupName: second, RetentionInDays: !Ref Days}
            """;

    /** Without a worker, a service that wants a task never becomes steady. */
    private static final String SERVICE = """
            Parameters:
              Count: {Type: Number, Default: 1}
            Resources:
              Cluster: {Type: AWS::ECS::Cluster, Properties: {ClusterName: c}}
              Definition:
                Type: AWS::ECS::TaskDefinition
                Properties: {ContainerDefinitions: [{Name: app, Image: app, Memory: 64}]}
              Service:
                Type: AWS::ECS::Service
                Properties: {ServiceName: web, Cluster: !Ref Cluster, TaskDefinition: !Ref Definition, DesiredCount: !Ref Count}
            """;

    private final TestNode node = new TestNode();
    private final Stacks stacks = new Stacks(node);
    private final CloudFormationClient client = stacks.client;
    private final CloudWatchLogsClient logs = node.client(CloudWatchLogsClient.builder());

    private List<String> groups() {
        return logs.describeLogGroups().logGroups().stream()
                .map(each -> each.logGroupName() + ':' + each.retentionInDays())
                .toList();
    }

    @Test
    void aFailedCreationRetainsOnlyWhatItsPolicySays() {
        Stacks.Result result = stacks.deploy("s", GROUPS, "Days=2", "Policy=RetainExceptOnCreate");
        assertThat(result.status()).isEqualTo("ROLLBACK_COMPLETE");
        assertThat(groups()).isEmpty();
        assertThatThrownBy(() -> stacks.deploy("s", GROUPS))
                .hasMessageContaining("is in ROLLBACK_COMPLETE state and can not be updated.");
        stacks.deploy("t", GROUPS, "Days=2", "Policy=Retain");
        assertThat(groups()).containsExactly("a:null");

        assertThat(stacks.deploy("u", GROUPS).failures())
                .singleElement()
                .asString()
                .contains("ResourceAlreadyExistsException");
        assertThat(groups()).as("a resource of somebody else stays").containsExactly("a:null");

        stacks.deploy("v", GROUPS, "Name=b", "Policy=RetainExceptOnCreate").succeeded();
        stacks.delete("v").succeeded();
        assertThat(groups()).containsExactly("a:null", "b:null");
    }

    @Test
    void withoutRollbackAStackIsRetriedOrRolledBackLater() {
        client.createStack(r -> r.stackName("s")
                .templateBody(GROUPS.replace("Default: 1", "Default: 2"))
                .disableRollback(true));
        assertThat(stacks.await("s").status()).isEqualTo("CREATE_FAILED");
        stacks.deploy("s", GROUPS).succeeded();
        assertThat(groups()).containsExactly("a:null", "second:1");

        client.updateStack(r -> r.stackName("s")
                .templateBody(GROUPS.replace("Default: 1", "Default: 2"))
                .disableRollback(true));
        assertThat(stacks.await("s").status()).isEqualTo("UPDATE_FAILED");
        assertThat(groups()).containsExactly("a:null", "second:1");
        client.rollbackStack(r -> r.stackName("s"));
        assertThat(stacks.await("s").status()).isEqualTo("UPDATE_ROLLBACK_COMPLETE");
        assertThat(groups()).containsExactly("a:null", "second:1");
        assertThat(client.getTemplate(r -> r.stackName("s")).templateBody()).isEqualTo(GROUPS);
    }

    @Test
    void aFailedRollbackContinuesWithoutAResource() {
        stacks.deploy("s", GROUPS).succeeded();
        logs.deleteLogGroup(r -> r.logGroupName("second"));
        assertThat(stacks.deploy("s", GROUPS, "Days=3", "Name=b").status()).isEqualTo("UPDATE_ROLLBACK_FAILED");
        client.continueUpdateRollback(r -> r.stackName("s").resourcesToSkip("Second"));
        assertThat(stacks.await("s").status()).isEqualTo("UPDATE_ROLLBACK_COMPLETE");
        assertThat(groups()).containsExactly("a:null");
    }

    @Test
    void aCustomNameCannotBeReplaced() {
        String template = """
                Resources:
                  Vpc: {Type: AWS::EC2::VPC, Properties: {CidrBlock: 10.0.0.0/16}}
                  Group: {Type: AWS::EC2::SecurityGroup, Properties: {GroupName: web, GroupDescription: %s, VpcId: !Ref Vpc}}
                """;
        Map<String, String> ids =
                stacks.deploy("s", template.formatted("a")).succeeded().ids();
        Stacks.Result result = stacks.deploy("s", template.formatted("b"));
        assertThat(result.failures())
                .containsExactly(
                        "Group: CloudFormation cannot update a stack when a custom-named resource requires replacing. Rename web and update the stack again.");
        assertThat(result.ids()).isEqualTo(ids);
    }

    @Test
    @Tag("slow")
    void aDeletionWaitsForADependencyAndThenRetainsIt() {
        String template = "Resources: {Vpc: {Type: AWS::EC2::VPC, Properties: {CidrBlock: 10.0.0.0/16}}}";
        Ec2Client ec2 = node.client(Ec2Client.builder());
        String vpc = stacks.deploy("s", template).succeeded().ids().get("Vpc");
        String subnet = ec2.createSubnet(r -> r.vpcId(vpc).cidrBlock("10.0.0.0/24"))
                .subnet()
                .subnetId();
        assertThat(stacks.delete("s").reason()).isEqualTo("The following resource(s) failed to delete: [Vpc].");

        String id = stacks.describe("s").stackId();
        client.deleteStack(r -> r.stackName("s").retainResources("Vpc"));
        stacks.await(id).succeeded();
        assertThat(ec2.describeSubnets(r -> r.subnetIds(subnet)).subnets()).hasSize(1);

        String second = stacks.deploy("t", template).succeeded().ids().get("Vpc");
        String passing = ec2.createSubnet(r -> r.vpcId(second).cidrBlock("10.0.0.0/24"))
                .subnet()
                .subnetId();
        node.time.after(Duration.ofSeconds(10), () -> ec2.deleteSubnet(r -> r.subnetId(passing)));
        stacks.delete("t").succeeded();
    }

    @Test
    @Tag("slow")
    void aTimeoutOrDeletionEndsACreation() {
        EcsClient ecs = node.client(EcsClient.builder());
        client.createStack(r -> r.stackName("s").templateBody(SERVICE).timeoutInMinutes(1));
        Stacks.Result result = stacks.await("s");
        assertThat(result.status()).isEqualTo("ROLLBACK_COMPLETE");
        assertThat(result.failures()).containsExactly("Service: Resource creation cancelled");

        stacks.begin("t", SERVICE);
        node.time.advance(Duration.ofSeconds(2));
        assertThat(ecs.listServices(r -> r.cluster("c")).serviceArns()).hasSize(1);
        assertThat(stacks.delete("t").status()).isEqualTo("DELETE_COMPLETE");
        assertThat(ecs.listClusters().clusterArns()).noneMatch(arn -> arn.endsWith("/c"));
    }

    @Test
    @Tag("slow")
    void aCancelledUpdateRollsBack() {
        stacks.deploy("s", SERVICE, "Count=0").succeeded();
        stacks.begin("s", SERVICE);
        node.time.advance(Duration.ofSeconds(2));
        assertThatThrownBy(() -> stacks.delete("s"))
                .hasMessageContaining("cannot be deleted while in status UPDATE_IN_PROGRESS");
        client.cancelUpdateStack(r -> r.stackName("s"));
        assertThat(stacks.await("s").status()).isEqualTo("UPDATE_ROLLBACK_COMPLETE");
        assertThat(node.client(EcsClient.builder())
                        .describeServices(r -> r.cluster("c").services("web"))
                        .services()
                        .getFirst()
                        .desiredCount())
                .isZero();
    }
}
