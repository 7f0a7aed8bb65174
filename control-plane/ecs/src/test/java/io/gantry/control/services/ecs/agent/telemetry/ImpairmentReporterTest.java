package io.gantry.control.services.ecs.agent.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.TcsMessage.InstanceStatus;
import io.gantry.common.model.WorkerId;
import io.gantry.control.services.ecs.ClusterFixture;
import io.gantry.control.services.ecs.core.state.Worker;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ImpairmentReporterTest {
    private final ClusterFixture cluster = new ClusterFixture();
    private final ImpairmentReporter reporter = new ImpairmentReporter(cluster.log);
    private final WorkerId id = cluster.worker();

    /** Without a reason, as Amazon's agent does. */
    private void report(String type, String status) {
        report(type, status, null);
    }

    private void report(String type, String status, String reason) {
        var part = new InstanceStatus(type, status, reason, null, null);
        reporter.report(
                cluster.log.state(),
                cluster.log.ecs().realm().home(),
                id,
                InstanceStatuses.health(List.of(part), cluster.time.nowMillis()));
        cluster.time.advance(Duration.ofSeconds(1));
    }

    private Worker worker() {
        return cluster.log.ecs().workers().get(id);
    }

    @Test
    void onlyTheContainerRuntimeMakesAWorkerImpairedAndOnlyOkEndsThat() {
        report("AcceleratedCompute", "IMPAIRED");
        report("ContainerRuntime", "INITIALIZING");
        assertThat(worker().impaired()).isFalse();

        report("ContainerRuntime", "IMPAIRED");
        cluster.time.advance(Duration.ofMinutes(1));
        report("ContainerRuntime", "INSUFFICIENT_DATA");
        assertThat(worker().impairment().reason()).contains("container runtime");

        report("ContainerRuntime", "OK");
        assertThat(worker().impaired()).isFalse();
    }

    @Test
    void aChangedReasonIsStored() {
        report("ContainerRuntime", "IMPAIRED", "no engine");
        cluster.time.advance(Duration.ofMinutes(1));
        report("ContainerRuntime", "IMPAIRED", "x".repeat(199) + "\uD83D\uDCBE");
        assertThat(worker().impairment().reason()).isEqualTo("x".repeat(199));
    }

    @Test
    void aFlappingWorkerWritesFewEntries() {
        long before = cluster.log.state().sequence();
        for (int second = 0; second < 150; second++) {
            report("ContainerRuntime", second % 2 == 0 ? "IMPAIRED" : "OK");
        }
        assertThat(cluster.log.state().sequence() - before).isBetween(2L, 20L);
    }

    @Test
    void aReportThatTheLogDoesNotTakeIsMadeUpForByTheNext() {
        cluster.log.fail(true);
        report("ContainerRuntime", "IMPAIRED");
        cluster.log.fail(false);
        report("ContainerRuntime", "IMPAIRED");
        assertThat(worker().impaired()).isTrue();
    }
}
