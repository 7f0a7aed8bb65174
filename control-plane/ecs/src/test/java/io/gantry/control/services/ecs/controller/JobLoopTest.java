package io.gantry.control.services.ecs.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.check.Check;
import io.gantry.common.model.Resources;
import io.gantry.common.model.TaskId;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.kernel.leader.ControllerRunner;
import io.gantry.control.kernel.leader.DeadlineClock;
import io.gantry.control.kernel.leader.Founding;
import io.gantry.control.kernel.leader.LevelKeeper;
import io.gantry.control.kernel.leader.LogTimeKeeper;
import io.gantry.control.kernel.leader.PolicyKeeper;
import io.gantry.control.kernel.log.LogClock;
import io.gantry.control.kernel.log.Replica.Role;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.Policy;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ecs.ClusterFixture;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand.PlaceJobs;
import io.gantry.control.services.ecs.core.reconcile.Launches;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.Job;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.Tag;

/** Tests the leader's loop that places waiting jobs. */
class JobLoopTest {
    private final ClusterFixture cluster = new ClusterFixture();

    private void lead() {
        new ControllerRunner(
                        cluster.log,
                        cluster.time,
                        new Founding(
                                cluster.log,
                                () -> new InstallationIdentity("r", "1", new InstallationIdentity.AccessKey("a", "s"))),
                        new DeadlineClock(cluster.log, cluster.time, cluster.time),
                        new PolicyKeeper(cluster.log, Policy.DEFAULT),
                        new LevelKeeper(
                                cluster.log, () -> CompletableFuture.completedFuture(FeatureLevel.LATEST.number())),
                        new LogTimeKeeper(cluster.log, new LogClock(cluster.time), cluster.time),
                        List.of(new EcsControllers(
                                new ServiceLoop(cluster.log, cluster.log, cluster.time, cluster.ids, cluster.random),
                                new SessionMonitor(cluster.log, cluster.log, cluster.live, cluster.time, cluster.time),
                                new FailureDetector(cluster.log, cluster.log, cluster.time, cluster.time),
                                new HookLoop(
                                        cluster.log,
                                        cluster.log,
                                        cluster.time,
                                        (_, _) -> new CompletableFuture<>(),
                                        new HookTargets(Map.of()),
                                        new Authorizer(cluster.log, cluster.time, List.of())),
                                new JobLoop(cluster.log, cluster.log, cluster.time, cluster.random))))
                .start();
        pass(50);
    }

    private void pass(long millis) {
        cluster.time.advance(Duration.ofMillis(millis));
    }

    private List<TaskId> run(int count, int memoryMib, String key, String value) {
        var row = Check.present(cluster.log.ecs().taskDefinitions().get(cluster.definition), cluster.definition);
        var ask = new Job.Ask(
                cluster.definition,
                new Footprint(new Resources(64, memoryMib), List.of(), List.of()),
                "g",
                null,
                "EC2",
                null,
                false,
                List.of(Tag.builder().key(key).value(value).build()),
                List.of(),
                List.of());
        List<TaskCommand.Newcomer> newcomers = Stream.generate(() ->
                        new TaskCommand.Newcomer(cluster.ids.task(), Launches.containers(row, cluster.ids), null, null))
                .limit(count)
                .toList();
        Reply reply = cluster.log
                .apply(new TaskCommand.RunJobs(ClusterFixture.CLUSTER, ask, null, "", false, newcomers))
                .reply();
        return ((EcsReply.Started) reply).started().stream().sorted().toList();
    }

    private List<TaskId> waiting(int count, int memoryMib) {
        return run(count, memoryMib, "gantry:wait-for-capacity", "10m");
    }

    private boolean isPlaced(TaskId task) {
        return cluster.log.ecs().tasks().get(task) != null;
    }

    private long proposals() {
        return cluster.log.applied().stream()
                .filter(PlaceJobs.class::isInstance)
                .count();
    }

    @Test
    void whatWaitsIsPlacedAsSoonAsAMachineComesAndNobodyPolls() {
        lead();
        List<TaskId> tasks = waiting(3, 64);
        pass(60_000);
        assertThat(proposals()).isZero();
        cluster.connect(cluster.worker());
        pass(20);
        assertThat(tasks).allMatch(this::isPlaced);
        assertThat(proposals()).isEqualTo(1);
    }

    @Test
    void whatWaitsIsPlacedAsSoonAsAnotherTaskStops() {
        lead();
        cluster.connect(cluster.worker());
        List<TaskId> tasks = waiting(2, 4096);
        pass(20);
        assertThat(isPlaced(tasks.getFirst())).isTrue();
        assertThat(isPlaced(tasks.getLast())).isFalse();
        cluster.observe(tasks.getFirst(), Status.RUNNING);
        pass(5_000);
        cluster.observe(tasks.getFirst(), Status.STOPPED);
        pass(20);
        assertThat(isPlaced(tasks.getLast())).isTrue();
    }

    @Test
    void aNewLeaderPlacesWhatTheOldOneLeft() {
        cluster.log.become(new Role(1, "n2", false));
        lead();
        cluster.connect(cluster.worker());
        List<TaskId> tasks = waiting(1, 64);
        pass(60_000);
        assertThat(isPlaced(tasks.getFirst())).isFalse();
        cluster.log.become(new Role(2, "n1", true));
        pass(50);
        assertThat(isPlaced(tasks.getFirst())).isTrue();
    }

    @Test
    void aProposalThatIsLostIsMadeAgain() {
        lead();
        cluster.connect(cluster.worker());
        cluster.log.fail(true);
        List<TaskId> tasks = waiting(1, 64);
        pass(3_000);
        assertThat(isPlaced(tasks.getFirst())).isFalse();
        cluster.log.fail(false);
        pass(3_000);
        assertThat(isPlaced(tasks.getFirst())).isTrue();
    }

    @Test
    void aQueueGoesOnByItselfUntilItIsEmpty() {
        lead();
        cluster.connect(cluster.worker());
        List<TaskId> tasks = run(10, 64, "gantry:queue", "etl:2");
        for (int i = 0; i < 10; i++) {
            pass(20);
            List<Task> alive = cluster.log.ecs().aliveIn(ClusterFixture.CLUSTER).toList();
            assertThat(alive).extracting(Task::id).hasSizeBetween(1, 2);
            assertThat(alive.getFirst().id()).isEqualTo(tasks.get(i));
            cluster.observe(tasks.get(i), Status.STOPPED);
        }
        assertThat(tasks).allMatch(this::isPlaced);
    }

    @Test
    void hundredsThatWaitArePlacedInSteps() {
        lead();
        for (int i = 0; i < 40; i++) {
            waiting(10, 1 + i);
        }
        for (int i = 0; i < 10; i++) {
            cluster.connect(cluster.worker());
        }
        pass(1_000);
        assertThat(cluster.log.ecs().jobs().waitingIn(ClusterFixture.CLUSTER)).isEmpty();
        assertThat(cluster.log.applied())
                .filteredOn(PlaceJobs.class::isInstance)
                .allMatch(each -> ((PlaceJobs) each).placings().size() <= 64);
    }
}
