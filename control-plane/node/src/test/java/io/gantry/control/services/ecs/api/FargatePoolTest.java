package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.model.VpcNetwork;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ec2.core.DefaultVpc;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ecs.agent.AgentPayloads;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.SetImpairment;
import io.gantry.control.services.ecs.core.reconcile.Reconciler;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.elb.core.Targets;
import java.time.Duration;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.Attribute;
import software.amazon.awssdk.services.ecs.model.InvalidParameterException;
import software.amazon.awssdk.services.ecs.model.NetworkBinding;
import software.amazon.awssdk.services.ecs.model.RunTaskResponse;
import software.amazon.awssdk.services.ecs.model.Task;

/** Clusters without workers run Fargate tasks on a worker that has room for two of them. */
@SuppressWarnings("unchecked") // Builders of the SDK take several lambdas as an array.
class FargatePoolTest {
    private static final String POOL = "gantry.fargate-pool=containers";
    private static final String TENANT = "111122223333";

    private final ApiFixture fixture = new ApiFixture().withCluster("demo");

    private EcsClient cluster(String region, String account) {
        EcsClient ecs = fixture.client(EcsClient.builder(), region, account);
        ecs.createCluster(r -> r.clusterName("app"));
        ecs.registerTaskDefinition(r -> r.family("web")
                .requiresCompatibilitiesWithStrings("FARGATE")
                .cpu("256")
                .memory("512")
                .containerDefinitions(ApiFixture.container("main").build()));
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
        EcsClient ireland = cluster("eu-west-1", ApiFixture.ACCOUNT);
        fixture.worker("demo", POOL);
        EcsClient tokyo = cluster("ap-northeast-1", ApiFixture.ACCOUNT);
        EcsClient home = cluster("us-east-1", ApiFixture.ACCOUNT);

        Task first = run(ireland).tasks().getFirst();
        assertThat(run(home).tasks()).hasSize(1);
        assertThat(run(tokyo).tasks()).isEmpty();
        assertThat(run(home).tasks()).isEmpty();
        assertThat(run(ireland).tasks()).isEmpty();

        fixture.report(first.taskArn(), "RUNNING");
        assertThat(status(ireland, first)).isEqualTo("RUNNING");
        fixture.report(first.taskArn(), "STOPPED");
        assertThat(run(tokyo).tasks()).hasSize(1);
        assertThat(ireland.listContainerInstances(r -> r.cluster("app")).containerInstanceArns())
                .isEmpty();
    }

    @Test
    void anotherAccountNeedsToBeListedAndNeverGetsProcesses() {
        EcsClient tenant = cluster("us-east-1", TENANT);
        fixture.worker("demo", POOL);
        fixture.worker("demo", "gantry.fargate-pool=processes", "gantry.fargate-pool.account." + TENANT);
        assertThat(run(tenant).tasks()).isEmpty();
        assertThat(run(tenant).failures().getFirst().reason())
                .contains("gantry.fargate-pool.account." + TENANT + "=yes");

        fixture.worker("demo", POOL, "gantry.fargate-pool.account." + TENANT);
        assertThat(run(tenant).tasks()).hasSize(1);
    }

    @Test
    void aSharedWorkerKeepsPublicAddressesForAnotherAccount() {
        var attributes = Stream.of(
                        POOL,
                        "gantry.fargate-pool.account." + TENANT + "=yes",
                        AwsvpcFixture.ENFORCED,
                        VpcNetwork.PUBLIC_RANGE_ATTRIBUTE + "=127.9.1.0/29")
                .map(each -> each.split("=", 2))
                .map(pair -> Attribute.builder().name(pair[0]).value(pair[1]).build())
                .toList();
        var resources = ApiFixture.resources().stream()
                .map(each -> each.integerValue() == null
                        ? each
                        : each.toBuilder().integerValue(8192).build())
                .toList();
        fixture.connect(fixture.ecs
                .registerContainerInstance(
                        r -> r.cluster("demo").attributes(attributes).totalResources(resources))
                .containerInstance()
                .containerInstanceArn());

        assertThat(runPublic("eu-west-1", TENANT).tasks()).hasSize(3);
        RunTaskResponse limited = runPublic("eu-west-2", TENANT);
        assertThat(limited.tasks()).hasSize(1);
        assertThat(limited.failures()).extracting(each -> each.reason()).containsOnly("RESOURCE:ENI");
        assertThat(runPublic("us-east-1", ApiFixture.ACCOUNT).tasks()).hasSize(1);
    }

    private RunTaskResponse runPublic(String region, String account) {
        EcsClient ecs = cluster(region, account);
        ecs.registerTaskDefinition(r -> r.family("web")
                .networkMode("awsvpc")
                .cpu("256")
                .memory("512")
                .containerDefinitions(ApiFixture.container("main").build()));
        var network = DefaultVpc.include(fixture.log.state().in(new AccountRegion(region, account)));
        String subnet =
                Ec2State.SUBNETS.list(network, "").findFirst().orElseThrow().id();
        return ecs.runTask(r -> r.cluster("app")
                .taskDefinition("web")
                .launchType("FARGATE")
                .count(3)
                .networkConfiguration(
                        n -> n.awsvpcConfiguration(c -> c.subnets(subnet).assignPublicIp("ENABLED"))));
    }

    @Test
    void aWorkerOutsideThePoolServesOnlyItsCluster() {
        fixture.worker("demo");
        assertThat(run(cluster("us-east-1", ApiFixture.ACCOUNT)).tasks()).isEmpty();
        assertThat(run(cluster("eu-west-1", ApiFixture.ACCOUNT)).tasks()).isEmpty();
    }

    private static WorkerId id(String arn) {
        return WorkerId.parse(arn.substring(arn.lastIndexOf('/') + 1));
    }

    @Test
    void anImpairedWorkerGetsNoTasksOfAnyRegion() {
        EcsClient ireland = cluster("eu-west-1", ApiFixture.ACCOUNT);
        String worker = fixture.worker("demo", POOL);
        fixture.submit(new SetImpairment(id(worker), "the disk of /data is full"));

        assertThat(run(ireland).tasks()).isEmpty();
        var described =
                fixture.ecs.describeContainerInstances(r -> r.cluster("demo").containerInstances(worker));
        assertThat(described.containerInstances().getFirst().statusReason())
                .isEqualTo("IMPAIRED: it gets no tasks, because the disk of /data is full.");
        String definition = fixture.definition("plain");
        assertThat(fixture.ecs
                        .runTask(r -> r.cluster("demo").taskDefinition(definition))
                        .failures())
                .extracting(each -> each.reason())
                .containsExactly("AGENT");

        fixture.submit(new SetImpairment(id(worker), null));
        assertThat(run(ireland).tasks()).hasSize(1);
    }

    @Test
    void aTenantsFailuresExcludeAWorkerForThatTenantAlone() {
        EcsClient tenant = cluster("us-east-1", TENANT);
        EcsClient home = cluster("us-east-1", ApiFixture.ACCOUNT);
        String account = "gantry.fargate-pool.account." + TENANT;
        String victim = fixture.worker("demo", POOL, account);
        String other = fixture.worker("demo", POOL, account);
        for (int round = 0; round < 3; round++) {
            fixture.disconnect(other);
            Task failed = run(tenant).tasks().getFirst();
            fixture.connect(other);
            fixture.ecs.submitTaskStateChange(r -> r.cluster("demo")
                    .task(failed.taskArn())
                    .status("STOPPED")
                    .reason("CannotPullContainerError: denied"));
            Task started = run(tenant).tasks().getFirst();
            fixture.report(started.taskArn(), "RUNNING");
            fixture.report(started.taskArn(), "STOPPED");
        }

        assertThat(run(tenant).tasks()).hasSize(1);
        assertThat(run(tenant).tasks()).hasSize(1);
        assertThat(run(tenant).tasks()).isEmpty();
        assertThat(run(home).tasks()).hasSize(1);
        assertThat(fixture.log.ecs().workers().get(id(victim)).pending()).isEqualTo(1);
    }

    @Test
    void aDisconnectedWorkerGetsNoTasks() {
        EcsClient ireland = cluster("eu-west-1", ApiFixture.ACCOUNT);
        String worker = fixture.worker("demo", POOL);
        fixture.disconnect(worker);
        assertThat(run(ireland).tasks()).isEmpty();
        fixture.connect(worker);
        assertThat(run(ireland).tasks()).hasSize(1);
    }

    @Test
    void deregistrationConsidersTheTasksOfOtherRegions() {
        EcsClient ireland = cluster("eu-west-1", ApiFixture.ACCOUNT);
        String worker = fixture.worker("demo", POOL);
        Task task = run(ireland).tasks().getFirst();

        assertThatThrownBy(() -> fixture.ecs.deregisterContainerInstance(
                        r -> r.cluster("demo").containerInstance(worker)))
                .isInstanceOf(InvalidParameterException.class);
        fixture.ecs.deregisterContainerInstance(
                r -> r.cluster("demo").containerInstance(worker).force(true));
        assertThat(status(ireland, task)).isEqualTo("STOPPED");
    }

    @Test
    void aTaskOfAnotherRegionDrainsItsTargetWithinTheNoticeOfItsWorker() {
        var region = new AccountRegion("eu-west-1", ApiFixture.ACCOUNT);
        Function<Command, Reply> there = command -> fixture.submit(new Command.Within(region, command));
        EcsClient ireland = cluster("eu-west-1", ApiFixture.ACCOUNT);
        var worker = WorkerId.parse(AwsvpcFixture.id(fixture.worker("demo", POOL, "gantry.private-ip=192.0.2.7")));
        BalancerRows.create(there, "vpc-1");
        ireland.registerTaskDefinition(r -> r.family("web")
                .requiresCompatibilitiesWithStrings("FARGATE")
                .cpu("256")
                .memory("512")
                .containerDefinitions(ApiFixture.container("main")
                        .portMappings(p -> p.containerPort(80))
                        .build()));
        ireland.createService(r -> r.cluster("app")
                .serviceName("web")
                .taskDefinition("web")
                .desiredCount(1)
                .launchType("FARGATE")
                .loadBalancers(BalancedFixture.balancer(BalancerRows.HOSTS)));
        ClusterState state = fixture.log.ecs().in(region);
        var _ = there.apply(
                Reconciler.next(state, state.services().get(new ServiceKey("app", "web")), fixture.ids, new Random(1)));
        fixture.reportBindings(
                ireland.listTasks(r -> r.cluster("app")).taskArns().getFirst(),
                NetworkBinding.builder().containerPort(80).hostPort(32_768).build());
        fixture.submit(new InstanceCommand.InterruptWorker(worker, 30_000));

        var _ = there.apply(new Command.Tick());

        assertThat(fixture.log.state().in(region).get(Targets.TABLE).values())
                .extracting(target -> target.address() + ":" + target.port() + " " + target.health())
                .containsExactly("192.0.2.7:32768 DRAINING");
        assertThat(AgentPayloads.orders(fixture.log.state(), worker)).isEmpty();
        fixture.time.advance(Duration.ofSeconds(30));
        var _ = there.apply(new Command.Tick());
        assertThat(AgentPayloads.orders(fixture.log.state(), worker).values()).containsExactly("STOPPED");
    }

    @Test
    void aRegionWithoutClustersKeepsNoRows() {
        fixture.worker("demo", POOL);
        EcsClient ireland = fixture.client(EcsClient.builder(), "eu-west-1", ApiFixture.ACCOUNT);
        ireland.createCluster(r -> r.clusterName("app"));
        ireland.deleteCluster(r -> r.cluster("app"));
        fixture.time.advance(Duration.ofDays(2));
        fixture.submit(new Command.Within(new AccountRegion("eu-west-1", ApiFixture.ACCOUNT), new Command.Tick()));
        assertThat(fixture.log.state().regions().size()).isZero();
    }
}
