package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.InvalidParameterException;
import software.amazon.awssdk.services.ecs.model.RunTaskResponse;
import software.amazon.awssdk.services.ecs.model.Task;

/** Clusters without workers run Fargate tasks on a worker that has room for two of them. */
@SuppressWarnings("unchecked") // Builders of the SDK take several lambdas as an array.
class FargatePoolTest {
    private static final String POOL = "gantry.fargate-pool=containers";
    private static final String TENANT = "111122223333";

    private final Office office = new Office().withCluster("demo");

    private EcsClient cluster(String region, String account) {
        EcsClient ecs = office.client(EcsClient.builder(), region, account);
        ecs.createCluster(r -> r.clusterName("app"));
        ecs.registerTaskDefinition(
                r ->
                        r.family("web")
                                .requiresCompatibilitiesWithStrings("FARGATE")
                                .cpu("256")
                                .memory("512")
                                .containerDefinitions(Office.container("main").build()));
        return ecs;
    }

    private static RunTaskResponse run(EcsClient ecs) {
        return ecs.runTask(r -> r.cluster("app").taskDefinition("web").launchType("FARGATE"));
    }

    private static String status(EcsClient ecs, Task task) {
        return ecs.describeTasks(r -> r.cluster("app").tasks(task.taskArn()))
                .tasks()
                .getFirst()
                .lastStatus();
    }

    @Test
    void clustersOfAllRegionsShareTheRoomOfAWorker() {
        EcsClient ireland = cluster("eu-west-1", Office.ACCOUNT);
        office.worker("demo", POOL);
        EcsClient tokyo = cluster("ap-northeast-1", Office.ACCOUNT);
        EcsClient home = cluster("us-east-1", Office.ACCOUNT);

        Task first = run(ireland).tasks().getFirst();
        assertThat(run(home).tasks()).hasSize(1);
        assertThat(run(tokyo).tasks()).isEmpty();
        assertThat(run(home).tasks()).isEmpty();
        assertThat(run(ireland).tasks()).isEmpty();

        office.report(first.taskArn(), "RUNNING");
        assertThat(status(ireland, first)).isEqualTo("RUNNING");
        office.report(first.taskArn(), "STOPPED");
        assertThat(run(tokyo).tasks()).hasSize(1);
        assertThat(ireland.listContainerInstances(r -> r.cluster("app")).containerInstanceArns())
                .isEmpty();
    }

    @Test
    void anotherAccountNeedsToBeListedAndNeverGetsProcesses() {
        EcsClient tenant = cluster("us-east-1", TENANT);
        office.worker("demo", POOL);
        office.worker(
                "demo", "gantry.fargate-pool=processes", "gantry.fargate-pool.account." + TENANT);
        assertThat(run(tenant).tasks()).isEmpty();

        office.worker("demo", POOL, "gantry.fargate-pool.account." + TENANT);
        assertThat(run(tenant).tasks()).hasSize(1);
    }

    @Test
    void aWorkerOutsideThePoolServesOnlyItsCluster() {
        office.worker("demo");
        assertThat(run(cluster("us-east-1", Office.ACCOUNT)).tasks()).isEmpty();
        assertThat(run(cluster("eu-west-1", Office.ACCOUNT)).tasks()).isEmpty();
    }

    @Test
    void aDisconnectedWorkerGetsNoTasks() {
        EcsClient ireland = cluster("eu-west-1", Office.ACCOUNT);
        String worker = office.worker("demo", POOL);
        office.disconnect(worker);
        assertThat(run(ireland).tasks()).isEmpty();
        office.connect(worker);
        assertThat(run(ireland).tasks()).hasSize(1);
    }

    @Test
    void deregistrationConsidersTheTasksOfOtherRegions() {
        EcsClient ireland = cluster("eu-west-1", Office.ACCOUNT);
        String worker = office.worker("demo", POOL);
        Task task = run(ireland).tasks().getFirst();

        assertThatThrownBy(
                        () ->
                                office.ecs.deregisterContainerInstance(
                                        r -> r.cluster("demo").containerInstance(worker)))
                .isInstanceOf(InvalidParameterException.class);
        office.ecs.deregisterContainerInstance(
                r -> r.cluster("demo").containerInstance(worker).force(true));
        assertThat(status(ireland, task)).isEqualTo("STOPPED");
    }

    @Test
    void aRegionWithoutClustersKeepsNoRows() {
        office.worker("demo", POOL);
        EcsClient ireland = office.client(EcsClient.builder(), "eu-west-1", Office.ACCOUNT);
        ireland.createCluster(r -> r.clusterName("app"));
        ireland.deleteCluster(r -> r.cluster("app"));
        office.time.advance(Duration.ofDays(2));
        office.submit(
                new Command.Within(
                        new AccountRegion("eu-west-1", Office.ACCOUNT), new Command.Tick()));
        assertThat(office.log.state().regions().size()).isZero();
    }
}
