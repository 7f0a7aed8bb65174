package io.gantry.control.services.ecs.agent.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.TcsMessage.InstanceStatus;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.ecs.World;
import io.gantry.control.services.ecs.core.state.Worker;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ImpairmentReporterTest {
    private final World world = new World();
    private final ImpairmentReporter reporter = new ImpairmentReporter(world.log);
    private final WorkerId id = world.worker();

    @BeforeEach
    void level() {
        var _ = world.log.submit(new Command.RaiseLevel(3));
        world.time.advance(Duration.ofSeconds(1));
    }

    /** Without a reason, as Amazon's agent does. */
    private void report(String type, String status) {
        report(type, status, null);
    }

    private void report(String type, String status, String reason) {
        var part = new InstanceStatus(type, status, reason, null, null);
        reporter.report(
                world.log.state(),
                world.log.ecs().realm().home(),
                id,
                InstanceStatuses.health(List.of(part), world.time.nowMillis()));
        world.time.advance(Duration.ofSeconds(1));
    }

    private Worker worker() {
        return world.log.ecs().workers().get(id);
    }

    @Test
    void onlyTheContainerRuntimeMakesAWorkerImpairedAndOnlyOkEndsThat() {
        report("AcceleratedCompute", "IMPAIRED");
        report("ContainerRuntime", "INITIALIZING");
        assertThat(worker().impaired()).isFalse();

        report("ContainerRuntime", "IMPAIRED");
        world.time.advance(Duration.ofMinutes(1));
        report("ContainerRuntime", "INSUFFICIENT_DATA");
        assertThat(worker().impairment().reason()).contains("container runtime");

        report("ContainerRuntime", "OK");
        assertThat(worker().impaired()).isFalse();
    }

    @Test
    void aChangedReasonIsStored() {
        report("ContainerRuntime", "IMPAIRED", "no engine");
        world.time.advance(Duration.ofMinutes(1));
        report("ContainerRuntime", "IMPAIRED", "x".repeat(199) + "\uD83D\uDCBE");
        assertThat(worker().impairment().reason()).isEqualTo("x".repeat(199));
    }

    @Test
    void aFlappingWorkerWritesFewEntries() {
        long before = world.log.state().sequence();
        for (int second = 0; second < 150; second++) {
            report("ContainerRuntime", second % 2 == 0 ? "IMPAIRED" : "OK");
        }
        assertThat(world.log.state().sequence() - before).isBetween(2L, 20L);
    }

    @Test
    void aReportThatTheLogDoesNotTakeIsMadeUpForByTheNext() {
        world.log.fail(true);
        report("ContainerRuntime", "IMPAIRED");
        world.log.fail(false);
        report("ContainerRuntime", "IMPAIRED");
        assertThat(worker().impaired()).isTrue();
    }
}
