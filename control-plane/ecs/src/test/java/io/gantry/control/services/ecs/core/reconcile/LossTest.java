package io.gantry.control.services.ecs.core.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Policy;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.StateInvariants;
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

    private final CoreFixture fixture = new CoreFixture(5);
    private final ServiceDriver driver = new ServiceDriver(fixture);
    private WorkerId first = fixture.worker(4096, 4096, Map.of(LEASES, ""));

    @BeforeEach
    void aServiceOfTwoTasks() {
        fixture.createService(fixture.definition("app", CoreFixture.SMALL), 2, 100, 100);
        driver.converge();
    }

    private Reply goAway(WorkerId worker, long silentMillis) {
        long session = fixture.machine(worker).session();
        fixture.apply(new InstanceCommand.DisconnectWorker(worker, session, 15_000));
        return fixture.apply(new InstanceCommand.LoseWorker(worker, session, silentMillis));
    }

    private List<Task> on(WorkerId worker) {
        return fixture.state().tasksOn(worker).toList();
    }

    @Test
    void lostTasksStopForGoodAndAreReplacedWithinTheirServicesPercentages() {
        List<Task> before = driver.wanted();
        WorkerId second = fixture.worker(4096, 4096, Map.of(LEASES, ""));
        goAway(first, 60_000);
        assertThat(on(first))
                .allMatch(task -> task.last() == Status.STOPPED)
                .extracting(Task::stopCode, Task::stoppedReason)
                .containsOnly(org.assertj.core.groups.Tuple.tuple(
                        "TerminationNotice", "Host (container instance " + first + ") lost."));
        assertThat(fixture.machine(first).lost()).isTrue();
        assertThat(fixture.machine(first).used().cpuUnits()).isZero();

        // maximumPercent is 100: the lost ones are not in the way of their replacements.
        driver.converge();
        assertThat(on(second)).filteredOn(Task::wanted).hasSize(2);

        fixture.connect(first);
        assertThat(fixture.machine(first).lost()).isFalse();
        before.forEach(task -> fixture.observe(task.id(), Status.RUNNING, null));
        assertThat(on(first)).allMatch(task -> task.last() == Status.STOPPED);
        StateInvariants.check(fixture.state());
    }

    @Test
    void aLostWorkerIsKnownAsDeregisteredForThirtyDays() {
        goAway(first, 60_000);
        fixture.apply(new InstanceCommand.DeregisterWorker(first, true));
        fixture.pass(Duration.ofDays(29));
        assertThat(fixture.machine(first).status().name()).isEqualTo("INACTIVE");
        fixture.pass(Duration.ofDays(2));
        assertThat(fixture.state().workers().get(first)).isNull();
    }

    @Test
    void nothingIsLostBeforeItsTime() {
        goAway(first, 59_999);
        assertThat(on(first)).allMatch(Task::wanted);
        assertThat(fixture.machine(first).lost()).isFalse();
    }

    @Test
    void aWorkerThatHasConnectedSinceLosesNothing() {
        long session = fixture.machine(first).session();
        fixture.apply(new InstanceCommand.DisconnectWorker(first, session, 15_000));
        fixture.connect(first);
        assertThat(fixture.apply(new InstanceCommand.LoseWorker(first, session, 100_000)))
                .isInstanceOf(Reply.Refused.class);
        fixture.apply(new InstanceCommand.DisconnectWorker(
                first, fixture.machine(first).session()));
        assertThat(fixture.apply(new InstanceCommand.LoseWorker(first, session, 100_000)))
                .isInstanceOf(Reply.Refused.class);
        assertThat(on(first)).allMatch(Task::wanted);
    }

    @Test
    void aConnectedWorkerLosesNothing() {
        long session = fixture.machine(first).session();
        assertThat(fixture.apply(new InstanceCommand.LoseWorker(first, session, 100_000)))
                .isInstanceOf(Reply.Refused.class);
    }

    @Test
    void tasksOfWorkersWithoutLeasesAreLeftAlone() {
        WorkerId amazons = fixture.worker(4096, 4096, Map.of());
        fixture.apply(new InstanceCommand.SetWorkerStatus(
                List.of(first), io.gantry.control.services.ecs.core.state.Worker.Status.DRAINING));
        fixture.apply(new ServiceCommand.UpdateService(
                CoreFixture.WEB,
                fixture.service().version(),
                Service.builder().serviceName("web").build(),
                2,
                fixture.service().primary().taskDefinition(),
                0));
        driver.converge();
        assertThat(on(amazons)).filteredOn(Task::wanted).hasSize(2).allMatch(t -> t.loss() == null);
        goAway(amazons, 3_600_000);
        assertThat(on(amazons)).filteredOn(Task::wanted).hasSize(2);
    }

    @Test
    void standaloneTasksAreLeftAlone() {
        var alone =
                fixture.started(fixture.apply(fixture.run(fixture.definition("once", CoreFixture.SMALL), first, null)));
        goAway(first, 60_000);
        assertThat(fixture.task(alone).wanted()).isTrue();
        assertThat(fixture.task(alone).alive()).isTrue();
    }

    @Test
    void tasksThatMayBeKeptGoOnUnlessOthersRunInTheirPlace() {
        fixture.apply(new Command.SetPolicy(new Policy(3_600_000, 15_000, 60_000, true)));
        fixture.updateService(fixture.definition("app", CoreFixture.SMALL), 2, true);
        fixture.apply(new TaskCommand.StopTask(driver.wanted().getFirst().id(), "UserInitiated", "x"));
        driver.converge();
        driver.wanted().forEach(task -> fixture.apply(new TaskCommand.StopTask(task.id(), "UserInitiated", "x")));
        driver.converge();
        List<Task> kept = driver.wanted();
        assertThat(kept)
                .hasSize(2)
                .allMatch(task -> task.loss() != null && task.loss().kept());
        goAway(first, 60_000);
        assertThat(on(first)).filteredOn(Task::lost).hasSize(2);
        assertThat(ServiceTasks.of(fixture.state(), fixture.service()).healthy())
                .isZero();

        // Room for one replacement only: the other task goes on when its worker is back.
        WorkerId small = fixture.worker(256, 128, Map.of(LEASES, ""));
        driver.reconcile();
        assertThat(on(small)).hasSize(1);
        assertThat(on(first)).filteredOn(Task::lost).hasSize(1);
        fixture.connect(first);
        assertThat(on(first)).filteredOn(Task::lost).isEmpty();
        assertThat(on(first)).filteredOn(Task::wanted).hasSize(1);
        StateInvariants.check(fixture.state());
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
        fixture.apply(new ClusterCommand.CreateCluster(cluster));
        assertThat(DisconnectPolicy.afterMillis(fixture.state(), "slow")).isEqualTo(300_000);
        assertThat(DisconnectPolicy.afterMillis(fixture.state(), CoreFixture.CLUSTER))
                .isEqualTo(60_000);
        var service = fixture.service();
        assertThat(DisconnectPolicy.of(fixture.state(), service)).isEqualTo(new DisconnectPolicy(60_000, false));
        var never = new io.gantry.control.services.ecs.core.state.Service(
                service.key(),
                service.goal(),
                service.progress(),
                List.of(Tag.builder().key(DisconnectPolicy.TAG).value("never").build()),
                0,
                1);
        assertThat(DisconnectPolicy.of(fixture.state(), never)).isNull();
    }
}
