package io.gantry.control.services.ecs.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsMessage;
import io.gantry.common.acs.AcsMessage.GantryHeartbeatMessage;
import io.gantry.common.acs.AcsMessage.GantryLeaseMessage;
import io.gantry.common.acs.AcsMessage.GantryTaskLeasesMessage;
import io.gantry.common.acs.AcsMessage.PayloadMessage;
import io.gantry.common.acs.AcsMessage.TaskLease;
import io.gantry.common.check.Check;
import io.gantry.common.model.Resources;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Policy;
import io.gantry.control.services.ecs.ClusterFixture;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.reconcile.Reconciler;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Worker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests when a node renews a worker's lease. */
class LeaseTest {
    private final ClusterFixture cluster = new ClusterFixture();
    private final Sessions sessions =
            new Sessions(cluster.log, cluster.log, cluster.live, cluster.time, cluster.time, "n1");
    private final WorkerId worker = cluster.ids.worker();
    private final List<AcsMessage> received = new ArrayList<>();
    private boolean closed;

    LeaseTest() {
        cluster.log.apply(new InstanceCommand.RegisterWorker(
                worker,
                false,
                ClusterFixture.CLUSTER,
                Map.of(GantryLeaseMessage.CAPABILITY, ""),
                List.of(),
                new Resources(4096, 4096),
                List.of(),
                null,
                List.of()));
        sessions.start();
    }

    private WorkerSession open() {
        closed = false;
        var agent = new Outbound() {
            @Override
            public void send(AcsMessage message) {
                received.add(message);
            }

            @Override
            public boolean writable() {
                return true;
            }

            @Override
            public void close(String reason) {
                closed = true;
            }
        };
        WorkerSession session = sessions.open(worker, cluster.connect(worker), agent);
        cluster.time.settle();
        return session;
    }

    private List<Long> leases() {
        return received.stream()
                .filter(GantryLeaseMessage.class::isInstance)
                .map(message -> ((GantryLeaseMessage) message).number())
                .toList();
    }

    private void beat(WorkerSession session, long number) {
        session.received(new GantryHeartbeatMessage(number));
        cluster.time.advance(Duration.ofMillis(100));
    }

    private Worker row() {
        return Check.present(cluster.log.ecs().workers().get(worker), worker);
    }

    @Test
    void heartbeatsAreAnsweredOnceTheNodeHasCaughtUp() {
        WorkerSession session = open();
        assertThat(leases()).containsExactly(0L);
        beat(session, 1);
        beat(session, 2);
        assertThat(leases()).containsExactly(0L, 1L, 2L);
    }

    @Test
    void aNodeThatIsCutOffRenewsNothing() {
        WorkerSession session = open();
        cluster.log.fail(true);
        beat(session, 1);
        assertThat(leases()).containsExactly(0L);
        cluster.log.fail(false);
        beat(session, 2);
        assertThat(leases()).containsExactly(0L, 2L);
    }

    @Test
    void aSessionThatTheClusterHasEndedRenewsNothing() {
        WorkerSession session = open();
        cluster.log.apply(new InstanceCommand.DisconnectWorker(worker, session.number()));
        session.received(new GantryHeartbeatMessage(1));
        cluster.time.settle();
        assertThat(leases()).containsExactly(0L);
        assertThat(closed).isTrue();
    }

    @Test
    void aSessionThatAnotherOneHasReplacedRenewsNothing() {
        WorkerSession session = open();
        cluster.connect(worker);
        session.received(new GantryHeartbeatMessage(1));
        cluster.time.settle();
        assertThat(leases()).containsExactly(0L);
    }

    @Test
    void anAgentThatSendsNoHeartbeatsIsDisconnectedAfterTheTimeOfThePolicy() {
        WorkerSession session = open();
        for (int second = 0; second < 60; second++) {
            beat(session, second + 1);
            cluster.time.advance(Duration.ofMillis(900));
        }
        assertThat(closed).isFalse();
        cluster.time.advance(Duration.ofSeconds(14));
        assertThat(closed).isFalse();
        cluster.time.advance(Duration.ofSeconds(3));
        assertThat(closed).isTrue();
        assertThat(row().connected()).isFalse();
        assertThat(row().silentMillis()).isBetween(15_000L, 17_000L);
    }

    private List<TaskLease> updatesAfterBeat(WorkerSession session, long number) {
        cluster.time.settle();
        received.clear();
        beat(session, number);
        assertThat(received.getFirst()).isEqualTo(new GantryLeaseMessage(number));
        return received.stream()
                .filter(GantryTaskLeasesMessage.class::isInstance)
                .flatMap(message -> ((GantryTaskLeasesMessage) message).tasks().stream())
                .toList();
    }

    @Test
    void aRunningTaskLosesItsLeaseAndIsOfferedANewOneUntilItsWorkerConfirms() {
        WorkerSession session = open();
        cluster.service(1);
        Service service = Check.present(cluster.log.ecs().services().get(ClusterFixture.WEB), "service");
        cluster.log.apply(
                Check.present(Reconciler.next(cluster.log.ecs(), service, cluster.ids, cluster.random), "plan"));
        assertThat(updatesAfterBeat(session, 1)).map(TaskLease::leaseMillis).containsExactly(54_000L);
        assertThat(updatesAfterBeat(session, 2)).isEmpty();

        cluster.log.apply(new Command.SetPolicy(Policy.DEFAULT.withSelectiveFencing(true)));
        assertThat(updatesAfterBeat(session, 3))
                .map(TaskLease::leaseMillis)
                .singleElement()
                .isNull();

        cluster.log.apply(new Command.SetPolicy(Policy.DEFAULT));
        List<TaskLease> offered = updatesAfterBeat(session, 4);
        assertThat(updatesAfterBeat(session, 5)).hasSize(1).isEqualTo(offered);
        assertThat(cluster.log.ecs().aliveOf(ClusterFixture.WEB))
                .allMatch(task -> task.loss().kept());

        session.received(new AcsMessage.GantryTaskLeasesAck(offered));
        cluster.time.advance(Duration.ofSeconds(1));
        updatesAfterBeat(session, 6);
        assertThat(cluster.log.ecs().aliveOf(ClusterFixture.WEB))
                .noneMatch(task -> task.loss().kept());
        assertThat(updatesAfterBeat(session, 7)).isEmpty();
    }

    @Test
    void tasksOfServicesAreToldTheirLeasesAndOthersHaveNone() {
        open();
        cluster.service(1);
        Service service = Check.present(cluster.log.ecs().services().get(ClusterFixture.WEB), "service");
        cluster.log.apply(
                Check.present(Reconciler.next(cluster.log.ecs(), service, cluster.ids, cluster.random), "plan"));
        cluster.run(worker);
        cluster.time.settle();
        assertThat(received)
                .filteredOn(PayloadMessage.class::isInstance)
                .flatExtracting(message -> ((PayloadMessage) message).tasks())
                .extracting(task -> task.leaseMillis())
                .containsExactlyInAnyOrder(54_000L, null);
    }
}
