package io.gantry.control.services.engines;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.wire.Identity;
import io.gantry.control.TestNode;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.ecs.agent.FakeStackWorker;
import io.gantry.control.services.ecs.agent.payload.TaskRoles;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.cloudwatchlogs.model.CreateLogGroupRequest;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.rds.RdsClient;

/** A worker's own key has no rights in a second account, so a managed task there needs keys for its logs. */
final class LogExportTest {
    private static final String TENANT = "210987654321";
    private static final String REGION = "eu-west-3";
    private static final String GROUP = "/aws/rds/instance/shop/postgresql";

    @Test
    void theWorkerGetsKeysThatWriteTheLogsOfASecondAccount() {
        var node = new TestNode();
        var attributes = new HashMap<>(HiddenDatabase.ENGINE_HOST);
        attributes.put("gantry.fargate-pool.account." + TENANT, "yes");
        node.client(EcsClient.builder()).createCluster(r -> r.clusterName("default"));
        node.client(CloudWatchLogsClient.builder()).createLogGroup(r -> r.logGroupName(FakeStackWorker.LOG_GROUP));
        var _ = new FakeStackWorker(node, attributes);
        node.client(RdsClient.builder(), REGION, TENANT)
                .createDBInstance(r -> r.dbInstanceIdentifier("shop")
                        .engine("postgres")
                        .dbInstanceClass("db.t3.micro")
                        .allocatedStorage(20)
                        .backupRetentionPeriod(0)
                        .publiclyAccessible(false)
                        .enableCloudwatchLogsExports("postgresql")
                        .masterUsername("app")
                        .masterUserPassword("correct-horse"));
        node.time.advance(Duration.ofSeconds(10));

        ClusterState state = node.log.ecs().in(new AccountRegion(REGION, TENANT));
        Task task = state.aliveIn(HiddenDatabase.CLUSTER).findFirst().orElseThrow();
        var roles = TaskRoles.issuedFor(state, task, state.taskDefinitions().get(task.taskDefinition()));
        assertThat(roles).hasSize(1);
        node.dispatcher.call(
                new Identity("", REGION, "", roles.getFirst()),
                CreateLogGroupRequest.builder().logGroupName(GROUP).build(),
                Map.of());

        assertThat(node.client(CloudWatchLogsClient.builder(), REGION, TENANT)
                        .describeLogGroups()
                        .logGroups())
                .anyMatch(group -> group.logGroupName().equals(GROUP));
    }
}
