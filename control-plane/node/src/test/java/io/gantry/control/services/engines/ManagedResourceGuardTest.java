package io.gantry.control.services.engines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import io.gantry.control.TestUsers;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ecs.agent.FakeStackWorker;
import io.gantry.control.services.lambda.TestFunctions;
import io.gantry.control.services.rds.TestServers;
import io.gantry.control.services.sts.Iam;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.GroupIdentifier;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.NetworkConfiguration;
import software.amazon.awssdk.services.ecs.model.TaskVolumeConfiguration;
import software.amazon.awssdk.services.iam.IamClient;
import software.amazon.awssdk.services.lambda.LambdaClient;
import software.amazon.awssdk.services.rds.RdsClient;

/** The resources that a database runs on cannot be used or seen through other services. */
final class ManagedResourceGuardTest {
    private static final String CLUSTER = "gantry.managed";
    private static final Map<String, String> ENGINE_HOST = Map.of(
            "gantry.ebs.capacity-gib", "100",
            "ecs.capability.container-ordering", "",
            "gantry.capability.task-calls", "",
            "ecs.capability.container-restart-policy", "");

    private final TestNode node = new TestNode();
    private final EcsClient ecs = node.client(EcsClient.builder());
    private final Ec2Client ec2 = node.client(Ec2Client.builder());
    private final RdsClient rds = node.client(RdsClient.builder());
    private final List<String> eventTypes = new ArrayList<>();
    private String server;
    private String subnet;

    @BeforeEach
    void runDatabaseAndTakeSnapshot() {
        node.context.calls().events().bindOnce((event, _, commands, completion) -> {
            eventTypes.add(event.detailType());
            return commands.submit(completion);
        });
        ecs.createCluster(r -> r.clusterName("default"));
        node.client(CloudWatchLogsClient.builder()).createLogGroup(r -> r.logGroupName(FakeStackWorker.LOG_GROUP));
        var _ = new FakeStackWorker(node, ENGINE_HOST);
        server = rds.createDBInstance(r -> r.dbInstanceIdentifier("shop")
                        .engine("postgres")
                        .dbInstanceClass("db.t3.micro")
                        .allocatedStorage(20)
                        .backupRetentionPeriod(0)
                        .publiclyAccessible(false)
                        .masterUsername("app")
                        .masterUserPassword("correct-horse"))
                .dbInstance()
                .dbiResourceId()
                .toLowerCase(Locale.ROOT);
        node.time.advance(Duration.ofSeconds(10));
        TestServers.initialize(node);
        rds.createDBSnapshot(r -> r.dbInstanceIdentifier("shop").dbSnapshotIdentifier("s"));
        node.time.advance(Duration.ofSeconds(30));
        subnet = ec2.describeSubnets().subnets().getFirst().subnetId();
    }

    private String hidden(ResourceType<?> type) {
        State state = node.context.replica().state();
        return type.list(state, "")
                .filter(row -> row.tags().containsKey("aws:gantry:managed"))
                .map(Resource::id)
                .findFirst()
                .orElseThrow();
    }

    private static void assertDenied(Runnable... calls) {
        for (Runnable call : calls) {
            assertThatThrownBy(call::run).hasMessageContaining("belongs to a database");
        }
    }

    @Test
    void noTaskStartsFromItsSnapshot() {
        String role = new Iam(node.client(IamClient.builder()))
                .role("volumes", Iam.trust("Service", "ecs.amazonaws.com"), Iam.allow("*", "*"));
        var volume = TaskVolumeConfiguration.builder()
                .name("copy")
                .managedEBSVolume(v -> v.roleArn(role).snapshotId(hidden(EbsState.SNAPSHOTS)))
                .build();
        assertDenied(() -> ecs.runTask(r -> r.taskDefinition("t").volumeConfigurations(volume)));
    }

    @Test
    void noEventNamesItsSnapshot() {
        assertThat(rds.describeDBSnapshots().dbSnapshots().getFirst().status()).isEqualTo("available");
        assertThat(eventTypes).doesNotContain("EBS Snapshot Notification");
    }

    @Test
    void nothingJoinsItsSecurityGroup() {
        String group = hidden(Ec2State.GROUPS);
        String role = new Iam(node.client(IamClient.builder())).role("f", Iam.trust("Service", "lambda.amazonaws.com"));
        var function = TestFunctions.function("f", role)
                .andThen(r -> r.vpcConfig(v -> v.subnetIds(subnet).securityGroupIds(group)));
        var network = NetworkConfiguration.builder()
                .awsvpcConfiguration(v -> v.subnets(subnet).securityGroups(group))
                .build();
        assertDenied(
                () -> ecs.runTask(r -> r.taskDefinition("t").networkConfiguration(network)),
                () -> ecs.createService(
                        r -> r.serviceName("s").taskDefinition("t").networkConfiguration(network)),
                () -> node.client(LambdaClient.builder()).createFunction(function),
                () -> rds.modifyDBInstance(r -> r.dbInstanceIdentifier("shop").vpcSecurityGroupIds(group)));
    }

    @Test
    void itsInterfaceShowsOnlyTheUsersGroups() {
        assertThat(ec2.describeNetworkInterfaces()
                        .networkInterfaces()
                        .getFirst()
                        .groups())
                .extracting(GroupIdentifier::groupName)
                .containsExactly("default");
    }

    @Test
    void onlyTheAccountsOwnKeyReadsItsTasks() {
        String task = ecs.listTasks(r -> r.cluster(CLUSTER)).taskArns().getFirst();
        assertThat(ecs.describeTasks(r -> r.cluster(CLUSTER).tasks(task)).tasks())
                .hasSize(1);

        EcsClient user = node.client(EcsClient.builder(), TestNode.REGION, TestUsers.denied(node, "rds:*", "*"));
        assertDenied(
                () -> user.listTasks(r -> r.cluster(CLUSTER)),
                () -> user.listServices(r -> r.cluster(CLUSTER)),
                () -> user.describeClusters(r -> r.clusters(CLUSTER)),
                () -> user.describeTasks(r -> r.cluster(CLUSTER).tasks(task)),
                () -> user.describeServices(r -> r.cluster(CLUSTER).services(server + "-1")),
                () -> user.listTagsForResource(r -> r.resourceArn(task)));
        assertThat(user.listTasks().taskArns()).isEmpty();
    }

    @Test
    void nobodyNamesItsDefinition() {
        String definition = "gantry." + server + ":1";
        for (Runnable call : List.<Runnable>of(
                () -> ecs.describeTaskDefinition(r -> r.taskDefinition(definition)),
                () -> ecs.runTask(r -> r.taskDefinition(definition)),
                () -> ecs.deregisterTaskDefinition(r -> r.taskDefinition(definition)))) {
            assertThatThrownBy(call::run).hasMessageContaining("invalid characters");
        }
    }
}
