package io.gantry.control.services.ecs.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.check.Check;
import io.gantry.common.model.Resources;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.kernel.leader.ControllerRunner;
import io.gantry.control.kernel.leader.DeadlineClock;
import io.gantry.control.kernel.leader.Founding;
import io.gantry.control.kernel.leader.LevelKeeper;
import io.gantry.control.kernel.leader.LogTimeKeeper;
import io.gantry.control.kernel.leader.PolicyKeeper;
import io.gantry.control.kernel.log.LogClock;
import io.gantry.control.kernel.log.Replica.Role;
import io.gantry.control.kernel.log.VirtualLog;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.Policy;
import io.gantry.control.kernel.state.State;
import io.gantry.control.live.LiveStore.Heartbeat;
import io.gantry.control.services.ecs.ClusterFixture;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.command.ClusterCommand;
import io.gantry.control.services.ecs.core.command.DefinitionCommand;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.command.ServiceCommand.CommitPlan;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.TaskSet;
import io.gantry.control.services.ecs.core.state.Worker.AgentVersion;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.Cluster;

class ControllerRunnerTest {
    private final ClusterFixture cluster = new ClusterFixture();
    private Policy policy = Policy.DEFAULT;

    private int common = FeatureLevel.LATEST.number();
    private ControllerRunner runner = runner(cluster.log, ControllerRunnerTest::identity);

    private static InstallationIdentity identity() {
        return new InstallationIdentity("r", "1", new InstallationIdentity.AccessKey("other", "other"));
    }

    private ControllerRunner runner(VirtualLog log, Supplier<InstallationIdentity> realm) {
        return new ControllerRunner(
                log,
                cluster.time,
                new Founding(log, realm),
                new DeadlineClock(log, cluster.time, cluster.time),
                new PolicyKeeper(log, policy),
                new LevelKeeper(log, () -> CompletableFuture.completedFuture(common)),
                new LogTimeKeeper(log, new LogClock(cluster.time), cluster.time),
                List.of(new EcsControllers(
                        new ServiceLoop(log, log, cluster.time, cluster.ids, cluster.random),
                        new SessionMonitor(log, log, cluster.live, cluster.time, cluster.time),
                        new FailureDetector(log, log, cluster.time, cluster.time),
                        new HookLoop(
                                log,
                                log,
                                cluster.time,
                                (_, _) -> new CompletableFuture<>(),
                                new HookTargets(Map.of()),
                                new Authorizer(cluster.log, cluster.time, List.of())),
                        new JobLoop(log, log, cluster.time, cluster.random))));
    }

    private void lead() {
        runner.start();
        cluster.time.advance(Duration.ofMillis(50));
    }

    private long tasks(Status status) {
        return cluster.log
                .ecs()
                .tasks()
                .values()
                .filter(t -> t.last() == status)
                .count();
    }

    private void runAgents() {
        cluster.log
                .ecs()
                .tasks()
                .values()
                .filter(Task::alive)
                .toList()
                .forEach(task -> cluster.observe(task.id(), task.wanted() ? Status.RUNNING : Status.STOPPED));
    }

    @Test
    void aServiceGetsItsTasksAsSoonAsItIsCreated() {
        cluster.connect(cluster.worker());
        lead();
        cluster.service(3);
        cluster.time.advance(Duration.ofMillis(50));
        assertThat(tasks(Status.PENDING)).isEqualTo(3);
    }

    @Test
    void aServiceOfAnotherRegionIsServedToo() {
        var there = new AccountRegion("eu-west-1", "123456789012");
        lead();
        ClusterState home = cluster.log.ecs();
        Consumer<Command> log = command -> cluster.log.apply(new Command.Within(there, command));
        TaskDefinitionRow app = Check.present(home.taskDefinitions().get(cluster.definition), "definition");
        log.accept(new ClusterCommand.CreateCluster(
                Cluster.builder().clusterName(ClusterFixture.CLUSTER).build()));
        log.accept(new DefinitionCommand.RegisterTaskDefinition(app.definition(), List.of(), app.footprint()));
        WorkerId worker = cluster.ids.worker();
        log.accept(registration(worker));
        log.accept(new InstanceCommand.ConnectWorker(worker, "n1", new AgentVersion(null, null, null)));
        log.accept(new ServiceCommand.CreateService(
                ClusterFixture.WEB,
                software.amazon.awssdk.services.ecs.model.Service.builder()
                        .serviceName("web")
                        .build(),
                2,
                List.of(),
                cluster.definition,
                cluster.ids.deployment(),
                null,
                ""));
        cluster.time.advance(Duration.ofSeconds(1));
        assertThat(cluster.log.ecs().in(there).tasks().size()).isEqualTo(2);

        cluster.time.advance(Duration.ofMinutes(5));
        assertThat(cluster.log.ecs().in(there).workers().get(worker))
                .as("nobody has heard of it")
                .matches(each -> !each.connected());
        assertThat(cluster.log.ecs().tasks().size()).isZero();
    }

    private static Command registration(WorkerId worker) {
        return new InstanceCommand.RegisterWorker(
                worker,
                false,
                ClusterFixture.CLUSTER,
                Map.of(),
                List.of(),
                new Resources(4096, 4096),
                List.of(),
                null,
                List.of());
    }

    @Test
    void aServiceWithoutRoomIsServedOnceAWorkerComes() {
        lead();
        cluster.service(2);
        cluster.time.advance(Duration.ofSeconds(30));
        assertThat(cluster.log.applied().stream()
                        .filter(CommitPlan.class::isInstance)
                        .count())
                .as("one complaint, no more")
                .isEqualTo(1);
        cluster.connect(cluster.worker());
        cluster.time.advance(Duration.ofSeconds(2));
        assertThat(tasks(Status.PENDING)).isEqualTo(2);
    }

    @Test
    void aFollowerProposesNothingAndANewLeaderTakesUpWhatIsThere() {
        cluster.connect(cluster.worker());
        cluster.log.become(new Role(1, "n2", false));
        lead();
        cluster.service(1);
        cluster.time.advance(Duration.ofMinutes(1));
        assertThat(cluster.log.ecs().tasks().size()).isZero();
        cluster.log.become(new Role(2, "n1", true));
        cluster.time.advance(Duration.ofMillis(50));
        assertThat(tasks(Status.PENDING)).isEqualTo(1);
    }

    @Test
    void plansThatAreLostAreMadeAgain() {
        cluster.connect(cluster.worker());
        lead();
        cluster.log.fail(true);
        cluster.service(1);
        cluster.time.advance(Duration.ofSeconds(3));
        assertThat(cluster.log.ecs().tasks().size()).isZero();
        cluster.log.fail(false);
        cluster.time.advance(Duration.ofSeconds(3));
        assertThat(tasks(Status.PENDING)).isEqualTo(1);
    }

    @Test
    void aRollOutCompletesOnceItsTasksHaveRunLongEnough() {
        cluster.connect(cluster.worker());
        lead();
        cluster.service(2);
        cluster.time.advance(Duration.ofMillis(50));
        runAgents();
        cluster.time.advance(Duration.ofSeconds(30));
        assertThat(steady()).isFalse();
        cluster.time.advance(Duration.ofSeconds(15));
        assertThat(steady()).isTrue();
    }

    private void taskSet(double percent) {
        var spec = software.amazon.awssdk.services.ecs.model.TaskSet.builder()
                .launchType("EC2")
                .scale(TaskSet.percent(percent))
                .build();
        cluster.log.apply(new ServiceCommand.CreateTaskSet(
                ClusterFixture.WEB, cluster.ids.deployment(), cluster.definition, spec, List.of(), null, ""));
    }

    @Test
    void anyLeaderGoesOnWithTaskSets() {
        cluster.connect(cluster.worker());
        var spec = software.amazon.awssdk.services.ecs.model.Service.builder()
                .deploymentController(d -> d.type("EXTERNAL"))
                .build();
        cluster.log.apply(new ServiceCommand.CreateService(ClusterFixture.WEB, spec, 4, List.of(), null, 0, null, ""));
        lead();
        taskSet(100);
        cluster.time.advance(Duration.ofMillis(50));
        assertThat(tasks(Status.PENDING)).isEqualTo(4);
        cluster.log.become(new Role(1, "n2", false));
        taskSet(50);
        runAgents();
        cluster.time.advance(Duration.ofMinutes(1));
        assertThat(tasks(Status.PENDING)).isZero();
        cluster.log.become(new Role(2, "n1", true));
        cluster.time.advance(Duration.ofMillis(50));
        assertThat(tasks(Status.PENDING)).isEqualTo(2);
        runAgents();
        cluster.time.advance(Duration.ofSeconds(1));
        assertThat(steady()).isTrue();
    }

    private boolean steady() {
        return cluster.log.ecs().servicesOf(ClusterFixture.CLUSTER).allMatch(Service::steady);
    }

    @Test
    void deadlinesPassWithoutAnybodyWriting() {
        WorkerId worker = cluster.worker();
        cluster.connect(worker);
        lead();
        TaskId task = cluster.run(worker);
        cluster.observe(task, Status.STOPPED);
        cluster.time.advance(Duration.ofMinutes(61));
        assertThat(cluster.log.ecs().tasks().get(task)).isNull();
    }

    @Test
    void theLeadersConfigurationBecomesTheInstallationsPolicyOnce() {
        WorkerId worker = cluster.worker();
        cluster.connect(worker);
        policy = new Policy(Duration.ofHours(2).toMillis());
        runner = runner(cluster.log, ControllerRunnerTest::identity);
        lead();
        assertThat(cluster.log.ecs().policy()).isEqualTo(policy);
        TaskId task = cluster.run(worker);
        cluster.observe(task, Status.STOPPED);
        cluster.time.advance(Duration.ofMinutes(119));
        assertThat(cluster.log.ecs().tasks().get(task)).isNotNull();
        cluster.time.advance(Duration.ofMinutes(2));
        assertThat(cluster.log.ecs().tasks().get(task)).isNull();
        assertThat(cluster.log.applied().stream().filter(Command.SetPolicy.class::isInstance))
                .hasSize(1);
    }

    @Test
    void aLeaderThatDoesNotSetTrafficEncryptionKeepsIt() {
        policy = new Policy(Duration.ofHours(2).toMillis());
        runner = runner(cluster.log, ControllerRunnerTest::identity);
        lead();
        cluster.time.advance(Duration.ofSeconds(12));

        var _ = cluster.log.submit(new Command.SetPolicy(Policy.DEFAULT.withTrafficEncryption(true)));
        cluster.time.advance(Duration.ofSeconds(12));

        assertThat(cluster.log.ecs().policy()).isEqualTo(policy.withTrafficEncryption(true));
    }

    @Test
    void aPolicyThatIsLostIsProposedAgain() {
        policy = new Policy(Duration.ofDays(2).toMillis());
        runner = runner(cluster.log, ControllerRunnerTest::identity);
        cluster.log.fail(true);
        lead();
        cluster.time.advance(Duration.ofSeconds(1));
        assertThat(cluster.log.ecs().policy()).isEqualTo(Policy.DEFAULT);
        cluster.log.fail(false);
        cluster.time.advance(Duration.ofSeconds(6));
        assertThat(cluster.log.ecs().policy()).isEqualTo(policy);
    }

    @Test
    void aSessionWithoutHeartbeatsEndsAndOneWithThemDoesNot() {
        WorkerId silent = cluster.worker();
        cluster.connect(silent);
        WorkerId responsive = cluster.worker();
        long session = cluster.connect(responsive);
        lead();
        for (int i = 0; i < 30; i++) {
            cluster.live.heartbeats(Map.of(responsive, new Heartbeat(session, "n1", cluster.time.nowMillis())));
            cluster.time.advance(Duration.ofSeconds(1));
        }
        var workers = cluster.log.ecs().workers();
        assertThat(workers.get(silent)).matches(row -> row != null && !row.connected());
        assertThat(workers.get(responsive)).matches(row -> row != null && row.connected());
    }

    @Test
    void anInstallationIsFoundedOnlyOnce() {
        lead();
        cluster.time.advance(Duration.ofMinutes(1));
        assertThat(cluster.log.applied().stream().filter(Command.FoundRealm.class::isInstance))
                .hasSize(1);
    }

    @Test
    void aFoundingThatFailsIsTriedAgain() {
        var log = new VirtualLog(cluster.time);
        var asked = new AtomicInteger();
        runner(log, () -> {
                    if (asked.incrementAndGet() == 1) {
                        throw new IllegalStateException("disk full");
                    }
                    return new InstallationIdentity("r", "1", new InstallationIdentity.AccessKey("a", "s"));
                })
                .start();
        assertThatThrownBy(cluster.time::settle).hasMessage("disk full");
        cluster.time.advance(Duration.ofSeconds(6));
        assertThat(log.ecs().realm()).isNotNull();
    }

    @Test
    void aRoleThatIsOverAlreadyIsNotTakenUp() {
        cluster.log.become(new Role(1, "n2", false));
        lead();
        cluster.connect(cluster.worker());
        cluster.service(1);
        int before = cluster.log.applied().size();
        cluster.log.become(new Role(2, "n1", true));
        cluster.log.become(new Role(3, "n2", false));
        cluster.time.advance(Duration.ofSeconds(1));
        assertThat(cluster.log.applied()).hasSize(before);
    }

    @Test
    void withoutTheLiveStoreNoSessionEnds() {
        WorkerId worker = cluster.worker();
        cluster.connect(worker);
        cluster.live.setJoined(false);
        lead();
        cluster.time.advance(Duration.ofMinutes(5));
        assertThat(cluster.log.ecs().workers().get(worker)).matches(row -> row != null && row.connected());
        cluster.live.setJoined(true);
        cluster.time.advance(Duration.ofSeconds(30));
        assertThat(cluster.log.ecs().workers().get(worker)).matches(row -> row != null && !row.connected());
    }

    @Test
    void aNewInstallationIsFoundedAtTheLatestFeatureLevel() {
        var log = new VirtualLog(cluster.time, State.EMPTY);
        runner = runner(log, ControllerRunnerTest::identity);
        lead();
        assertThat(log.applied())
                .startsWith(
                        new Command.RaiseLevel(FeatureLevel.LATEST.number()), new Command.FoundRealm(identity(), true));
    }

    @Test
    void olderDataIsRaisedBeforeAnythingIsPlanned() {
        var old = new CoreFixture(1, null, FeatureLevel.V2);
        old.worker(1024, 1024, Map.of());
        old.createService(old.definition("app", CoreFixture.SMALL), 1, 100, 200);
        var log = new VirtualLog(cluster.time, old.state().state());
        runner = runner(log, ControllerRunnerTest::identity);

        common = FeatureLevel.MINIMUM.number() - 1;
        lead();
        cluster.time.advance(Duration.ofSeconds(5));
        assertThat(log.applied()).as("while an older node runs").isEmpty();
        assertThat(log.state().awaitsMinimumLevel()).isTrue();

        common = FeatureLevel.MINIMUM.number();
        cluster.time.advance(Duration.ofSeconds(1));
        assertThat(log.applied().getFirst()).isEqualTo(new Command.RaiseLevel(common));
        assertThat(log.state().awaitsMinimumLevel()).isFalse();
        assertThat(log.ecs().aliveOf(CoreFixture.WEB)).hasSize(1);

        common = FeatureLevel.LATEST.number();
        cluster.time.advance(Duration.ofSeconds(1));
        assertThat(log.state().level()).isEqualTo(common);
    }
}
