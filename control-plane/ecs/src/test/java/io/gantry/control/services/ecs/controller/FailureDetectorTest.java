package io.gantry.control.services.ecs.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.Resources;
import io.gantry.common.model.WorkerId;
import io.gantry.common.time.Clock;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Policy;
import io.gantry.control.services.ecs.ClusterFixture;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.state.Worker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests when the leader declares silent workers lost, with clock jumps, pauses and outages. */
class FailureDetectorTest {
    private final ClusterFixture cluster = new ClusterFixture();
    private long aheadMillis;
    private long aheadNanos;
    private final Clock clock = new Clock() {
        @Override
        public long nowMillis() {
            return cluster.time.nowMillis() + aheadMillis;
        }

        @Override
        public long nanoTime() {
            return cluster.time.nanoTime() + aheadNanos;
        }
    };
    private final FailureDetector detector = new FailureDetector(cluster.log, cluster.log, clock, cluster.time);

    private WorkerId worker() {
        WorkerId id = cluster.ids.worker();
        register(id, false, Map.of("gantry.capability.lease", ""));
        cluster.connect(id);
        return id;
    }

    private void register(WorkerId id, boolean again, Map<String, String> attributes) {
        cluster.log.apply(new InstanceCommand.RegisterWorker(
                id,
                again,
                ClusterFixture.CLUSTER,
                attributes,
                List.of(),
                new Resources(4096, 4096),
                List.of(),
                null,
                List.of()));
    }

    private List<WorkerId> workers(int count) {
        var all = new ArrayList<WorkerId>();
        for (int i = 0; i < count; i++) {
            all.add(worker());
        }
        return all;
    }

    private void silence(WorkerId worker, long silentMillis) {
        cluster.log.apply(
                new InstanceCommand.DisconnectWorker(worker, row(worker).session(), silentMillis));
    }

    private Worker row(WorkerId id) {
        Worker row = cluster.log.ecs().workers().get(id);
        assertThat(row).isNotNull();
        return java.util.Objects.requireNonNull(row);
    }

    private long lost() {
        return cluster.log.ecs().workers().values().filter(Worker::lost).count();
    }

    private void pass(int seconds) {
        cluster.time.advance(Duration.ofSeconds(seconds));
    }

    @Test
    void aWorkerIsLostAMinuteAfterItWasHeardLast() {
        List<WorkerId> all = workers(4);
        detector.start();
        pass(5);
        silence(all.getFirst(), 15_000);
        pass(44);
        assertThat(lost()).isZero();
        pass(4);
        assertThat(row(all.getFirst()).lost()).isTrue();
        assertThat(lost()).isEqualTo(1);
    }

    /** Its new process has registered after 100 s, and has not connected yet. */
    private WorkerId slowlyRestartingWorker() {
        WorkerId worker = workers(4).getFirst();
        detector.start();
        register(worker, true, Map.of("gantry.capability.lease", "", "gantry.restarting", ""));
        // The old process connects once more before it exits.
        cluster.connect(worker);
        silence(worker, 0);
        pass(100);
        register(worker, true, Map.of("gantry.capability.lease", ""));
        return worker;
    }

    @Test
    void aWorkerThatAnnouncedARestartIsLostAfterFiveMinutes() {
        slowlyRestartingWorker();
        pass(198);
        assertThat(lost()).isZero();
        pass(5);
        assertThat(lost()).isEqualTo(1);
    }

    @Test
    void aNewLeaderKnowsOfARestart() {
        slowlyRestartingWorker();
        detector.start();
        pass(298);
        assertThat(lost()).isZero();
        pass(5);
        assertThat(lost()).isEqualTo(1);
    }

    @Test
    void aCompletedRestartGivesNoExtraTimeLater() {
        WorkerId worker = slowlyRestartingWorker();
        cluster.connect(worker);
        silence(worker, 0);
        pass(63);
        assertThat(lost()).isEqualTo(1);
    }

    @Test
    void aNewLeaderGivesEverybodyTheFullTime() {
        List<WorkerId> all = workers(4);
        silence(all.getFirst(), 15_000);
        detector.start();
        pass(50);
        detector.start();
        pass(59);
        assertThat(lost()).isZero();
        pass(4);
        assertThat(lost()).isEqualTo(1);
    }

    @Test
    void aClockThatIsSetAheadMakesNobodyLost() {
        List<WorkerId> all = workers(4);
        detector.start();
        pass(2);
        silence(all.getFirst(), 0);
        pass(2);
        aheadMillis = Duration.ofHours(5).toMillis();
        pass(50);
        assertThat(lost()).isZero();
        pass(15);
        assertThat(lost()).isEqualTo(1);
    }

    @Test
    void thePauseOfALeaderMakesNobodyLost() {
        List<WorkerId> all = workers(4);
        detector.start();
        pass(2);
        silence(all.getFirst(), 0);
        pass(2);
        aheadNanos = Duration.ofHours(5).toNanos();
        pass(50);
        assertThat(lost()).isZero();
    }

    @Test
    void anOutageOfTheQuorumDelaysWhatIsDeclared() {
        List<WorkerId> all = workers(4);
        detector.start();
        pass(2);
        silence(all.getFirst(), 0);
        cluster.log.fail(true);
        pass(120);
        assertThat(lost()).isZero();
        cluster.log.fail(false);
        pass(3);
        assertThat(lost()).isEqualTo(1);
    }

    /** The first of four workers is lost after 10 s; the node has led for a while. */
    private WorkerId quicklyLostWorker() {
        cluster.log.apply(new Command.SetPolicy(new Policy(3_600_000, 15_000, 10_000, false)));
        WorkerId worker = workers(4).getFirst();
        var grace = new ReconnectGrace(cluster.log, clock, cluster.time);
        grace.start();
        new FailureDetector(cluster.log, cluster.log, clock, cluster.time, grace::covers).start();
        pass(120);
        return worker;
    }

    @Test
    void afterAnOutageAWorkerHasAMinuteToReconnectWhateverItsDelay() {
        WorkerId worker = quicklyLostWorker();
        aheadNanos = Duration.ofMinutes(5).toNanos();
        silence(worker, 15_000);
        pass(58);
        assertThat(lost()).isZero();
        pass(5);
        assertThat(lost()).isEqualTo(1);
    }

    @Test
    void aFailoverGivesNoExtraTime() {
        WorkerId worker = quicklyLostWorker();
        aheadNanos = Duration.ofSeconds(3).toNanos();
        silence(worker, 0);
        pass(13);
        assertThat(lost()).isEqualTo(1);
    }

    @Test
    void aWorkerThatIsBackBeginsAnew() {
        List<WorkerId> all = workers(4);
        detector.start();
        pass(2);
        silence(all.getFirst(), 0);
        pass(50);
        cluster.connect(all.getFirst());
        silence(all.getFirst(), 0);
        pass(50);
        assertThat(lost()).isZero();
    }

    @Test
    void ofManySilentWorkersOnlyAFewGoAMinute() {
        List<WorkerId> all = workers(20);
        detector.start();
        pass(2);
        all.subList(0, 10).forEach(each -> silence(each, 0));
        pass(65);
        assertThat(lost()).as("a tenth a minute").isEqualTo(2);
        pass(60);
        assertThat(lost()).isEqualTo(4);
        all.subList(5, 10).forEach(cluster::connect);
        pass(120);
        assertThat(lost()).as("few enough are silent now").isEqualTo(5);
    }

    @Test
    void aFewSilentWorkersGoAtOnce() {
        List<WorkerId> all = workers(20);
        detector.start();
        pass(2);
        all.subList(0, 6).forEach(each -> silence(each, 0));
        pass(65);
        assertThat(lost()).isEqualTo(6);
    }

    @Test
    void oneOfTwoWorkersDoesNotWaitBecauseTheOtherWasLostBefore() {
        List<WorkerId> all = workers(2);
        detector.start();
        pass(2);
        silence(all.getFirst(), 0);
        pass(65);
        assertThat(row(all.getFirst()).lost()).isTrue();
        cluster.connect(all.getFirst());
        silence(all.getLast(), 50_000);
        pass(15);
        assertThat(row(all.getLast()).lost()).isTrue();
    }

    @Test
    void whoDoesNotLeadDeclaresNothing() {
        List<WorkerId> all = workers(4);
        detector.start();
        pass(2);
        silence(all.getFirst(), 0);
        detector.stop();
        pass(120);
        assertThat(lost()).isZero();
    }
}
