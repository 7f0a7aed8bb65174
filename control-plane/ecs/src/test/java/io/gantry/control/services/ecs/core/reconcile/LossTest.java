package io.gantry.control.services.ecs.core.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Policy;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ecs.core.Audit;
import io.gantry.control.services.ecs.core.Lab;
import io.gantry.control.services.ecs.core.command.ClusterCommand;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.state.DisconnectPolicy;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.Service;
import software.amazon.awssdk.services.ecs.model.Tag;

/** Tests the tasks of a disconnected worker, both when it stays away and when it reconnects. */
class LossTest {
    private static final String LEASES = "gantry.capability.lease";

    private final Lab lab = new Lab(5);
    private final Crew crew = new Crew(lab);
    private WorkerId first = lab.worker(4096, 4096, Map.of(LEASES, ""));

    @BeforeEach
    void aServiceOfTwoTasks() {
        lab.createService(lab.definition("app", Lab.SMALL), 2, 100, 100);
        crew.converge();
    }

    private Reply goAway(WorkerId worker, long silentMillis) {
        long session = lab.machine(worker).session();
        lab.apply(new InstanceCommand.DisconnectWorker(worker, session, 15_000));
        return lab.apply(new InstanceCommand.LoseWorker(worker, session, silentMillis));
    }

    private List<Task> on(WorkerId worker) {
        return lab.state().tasksOn(worker).toList();
    }

    @Test
    void lostTasksStopForGoodAndAreReplacedWithinTheirServicesPercentages() {
        List<Task> before = crew.wanted();
        WorkerId second = lab.worker(4096, 4096, Map.of(LEASES, ""));
        goAway(first, 60_000);
        assertThat(on(first))
                .allMatch(task -> task.last() == Status.STOPPED)
                .extracting(Task::stopCode, Task::stoppedReason)
                .containsOnly(org.assertj.core.groups.Tuple.tuple(
                        "TerminationNotice", "Host (container instance " + first + ") lost."));
        assertThat(lab.machine(first).lost()).isTrue();
        assertThat(lab.machine(first).used().cpuUnits()).isZero();

        // maximumPercent is 100: the lost ones are not in the way of their replacements.
        crew.converge();
        assertThat(on(second)).filteredOn(Task::wanted).hasSize(2);

        lab.connect(first);
        assertThat(lab.machine(first).lost()).isFalse();
        before.forEach(task -> lab.observe(task.id(), Status.RUNNING, null));
        assertThat(on(first)).allMatch(task -> task.last() == Status.STOPPED);
        Audit.check(lab.state());
    }

    @Test
    void aLostWorkerIsKnownAsDeregisteredForThirtyDays() {
        lab.apply(new Command.RaiseLevel(3));
        goAway(first, 60_000);
        lab.apply(new InstanceCommand.DeregisterWorker(first, true));
        lab.pass(Duration.ofDays(29));
        assertThat(lab.machine(first).status().name()).isEqualTo("INACTIVE");
        lab.pass(Duration.ofDays(2));
        assertThat(lab.state().workers().get(first)).isNull();
    }

    @Test
    void nothingIsLostBeforeItsTime() {
        goAway(first, 59_999);
        assertThat(on(first)).allMatch(Task::wanted);
        assertThat(lab.machine(first).lost()).isFalse();
    }

    @Test
    void aWorkerThatHasConnectedSinceLosesNothing() {
        long session = lab.machine(first).session();
        lab.apply(new InstanceCommand.DisconnectWorker(first, session, 15_000));
        lab.connect(first);
        assertThat(lab.apply(new InstanceCommand.LoseWorker(first, session, 100_000)))
                .isInstanceOf(Reply.Refused.class);
        lab.apply(new InstanceCommand.DisconnectWorker(first, lab.machine(first).session()));
        assertThat(lab.apply(new InstanceCommand.LoseWorker(first, session, 100_000)))
                .isInstanceOf(Reply.Refused.class);
        assertThat(on(first)).allMatch(Task::wanted);
    }

    @Test
    void aConnectedWorkerLosesNothing() {
        long session = lab.machine(first).session();
        assertThat(lab.apply(new InstanceCommand.LoseWorker(first, session, 100_000)))
                .isInstanceOf(Reply.Refused.class);
    }

    @Test
    void tasksOfWorkersWithoutLeasesAreLeftAlone() {
        WorkerId amazons = lab.worker(4096, 4096, Map.of());
        lab.apply(new InstanceCommand.SetWorkerStatus(
                List.of(first), io.gantry.control.services.ecs.core.state.Worker.Status.DRAINING));
        lab.apply(new ServiceCommand.UpdateService(
                Lab.WEB,
                lab.service().version(),
                Service.builder().serviceName("web").build(),
                2,
                lab.service().primary().taskDefinition(),
                0));
        crew.converge();
        assertThat(on(amazons)).filteredOn(Task::wanted).hasSize(2).allMatch(t -> t.loss() == null);
        goAway(amazons, 3_600_000);
        assertThat(on(amazons)).filteredOn(Task::wanted).hasSize(2);
    }

    @Test
    void standaloneTasksAreLeftAlone() {
        var alone = lab.started(lab.apply(lab.run(lab.definition("once", Lab.SMALL), first, null)));
        goAway(first, 60_000);
        assertThat(lab.task(alone).wanted()).isTrue();
        assertThat(lab.task(alone).alive()).isTrue();
    }

    @Test
    void tasksThatMayBeKeptGoOnUnlessOthersRunInTheirPlace() {
        lab.apply(new Command.SetPolicy(new Policy(3_600_000, 15_000, 60_000, true)));
        lab.updateService(lab.definition("app", Lab.SMALL), 2, true);
        lab.apply(new TaskCommand.StopTask(crew.wanted().getFirst().id(), "UserInitiated", "x"));
        crew.converge();
        crew.wanted().forEach(task -> lab.apply(new TaskCommand.StopTask(task.id(), "UserInitiated", "x")));
        crew.converge();
        List<Task> kept = crew.wanted();
        assertThat(kept)
                .hasSize(2)
                .allMatch(task -> task.loss() != null && task.loss().kept());
        goAway(first, 60_000);
        assertThat(on(first)).filteredOn(Task::lost).hasSize(2);
        assertThat(ServiceTasks.of(lab.state(), lab.service()).healthy()).isZero();

        // Room for one replacement only: the other task goes on when its worker is back.
        WorkerId small = lab.worker(256, 128, Map.of(LEASES, ""));
        crew.reconcile();
        assertThat(on(small)).hasSize(1);
        assertThat(on(first)).filteredOn(Task::lost).hasSize(1);
        lab.connect(first);
        assertThat(on(first)).filteredOn(Task::lost).isEmpty();
        assertThat(on(first)).filteredOn(Task::wanted).hasSize(1);
        Audit.check(lab.state());
    }

    @Test
    void leasesEndWellBeforeTheirTasksAreLost() {
        for (long after = DisconnectPolicy.MIN_DELAY_MILLIS; after < 600_000; after += 1_000) {
            assertThat(new DisconnectPolicy(after, false).leaseMillis())
                    .isPositive()
                    .isLessThanOrEqualTo(after - 3_500)
                    .isLessThanOrEqualTo(after - after / 10);
        }
    }

    @Test
    void tagsSayHowLongOrNever() {
        assertThat(DisconnectPolicy.parse("30s")).isEqualTo(30_000);
        assertThat(DisconnectPolicy.parse("5m")).isEqualTo(300_000);
        assertThat(DisconnectPolicy.parse("24h")).isEqualTo(DisconnectPolicy.MAX_DELAY_MILLIS);
        assertThat(DisconnectPolicy.parse("never")).isEqualTo(DisconnectPolicy.NEVER);
        for (String wrong : List.of("9s", "25h", "", "30", "-30s", "1d", "Never", "999999999h")) {
            assertThat(DisconnectPolicy.parse(wrong)).as(wrong).isNull();
        }
    }

    @Test
    void aTagOfTheServiceCountsBeforeThatOfItsClusterAndThePolicy() {
        var cluster = software.amazon.awssdk.services.ecs.model.Cluster.builder()
                .clusterName("slow")
                .tags(Tag.builder().key(DisconnectPolicy.TAG).value("5m").build())
                .build();
        lab.apply(new ClusterCommand.CreateCluster(cluster));
        assertThat(DisconnectPolicy.afterMillis(lab.state(), "slow")).isEqualTo(300_000);
        assertThat(DisconnectPolicy.afterMillis(lab.state(), Lab.CLUSTER)).isEqualTo(60_000);
        var service = lab.service();
        assertThat(DisconnectPolicy.of(lab.state(), service)).isEqualTo(new DisconnectPolicy(60_000, false));
        var never = new io.gantry.control.services.ecs.core.state.Service(
                service.key(),
                service.goal(),
                service.progress(),
                List.of(Tag.builder().key(DisconnectPolicy.TAG).value("never").build()),
                0,
                1);
        assertThat(DisconnectPolicy.of(lab.state(), never)).isNull();
    }
}
