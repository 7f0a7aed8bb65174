package io.gantry.control.services.ecs.core.transition;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.StateInvariants;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.Worker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests container instances that get an interruption notice. */
class InterruptionTest {
    private static final long NOTICE_MILLIS = 120_000;

    private final CoreFixture fixture = new CoreFixture(2);
    private final WorkerId spot = fixture.worker(1024, 1024, Map.of());

    private TaskId task() {
        TaskId task =
                fixture.started(fixture.apply(fixture.run(fixture.definition("job", CoreFixture.SMALL), spot, null)));
        fixture.observe(task, Status.RUNNING, null);
        return task;
    }

    private Reply interrupt() {
        return fixture.apply(new InstanceCommand.InterruptWorker(spot, NOTICE_MILLIS));
    }

    @Test
    void tasksGoOnUntilTheNoticeIsOver() {
        TaskId task = task();
        interrupt();
        assertThat(fixture.machine(spot).status()).isEqualTo(Worker.Status.DRAINING);
        fixture.pass(Duration.ofSeconds(119));
        assertThat(fixture.task(task).wanted()).isTrue();
        fixture.pass(Duration.ofSeconds(2));
        assertThat(fixture.task(task).wanted()).isFalse();
        assertThat(fixture.task(task).stopCode()).isEqualTo("SpotInterruption");
        assertThat(fixture.task(task).stoppedReason()).isEqualTo("Your Spot Task was interrupted.");
        StateInvariants.check(fixture.state());
    }

    @Test
    void aRepetitionKeepsTheTime() {
        TaskId task = task();
        interrupt();
        fixture.pass(Duration.ofSeconds(100));
        assertThat(interrupt()).isInstanceOf(Reply.Done.class);
        fixture.pass(Duration.ofSeconds(21));
        assertThat(fixture.task(task).wanted()).isFalse();
    }

    @Test
    void aMachineThatIsMadeActiveAgainIsNotInterrupted() {
        TaskId task = task();
        interrupt();
        fixture.pass(Duration.ofSeconds(60));
        fixture.apply(new InstanceCommand.SetWorkerStatus(List.of(spot), Worker.Status.ACTIVE));
        fixture.pass(Duration.ofSeconds(70));
        assertThat(fixture.task(task).wanted()).isTrue();
        interrupt();
        fixture.pass(Duration.ofSeconds(100));
        assertThat(fixture.task(task).wanted()).isTrue();
        fixture.pass(Duration.ofSeconds(21));
        assertThat(fixture.task(task).wanted()).isFalse();
    }

    @Test
    void aMachineThatIsGoneCannotBeInterrupted() {
        fixture.apply(new InstanceCommand.DeregisterWorker(spot, true));
        assertThat(interrupt()).isInstanceOf(Reply.Refused.class);
    }
}
