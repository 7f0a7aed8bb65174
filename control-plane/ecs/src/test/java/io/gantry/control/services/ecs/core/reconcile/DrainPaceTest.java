package io.gantry.control.services.ecs.core.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.StateInvariants;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.state.Rate;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.Worker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests draining with a deadline or a rate limit. */
class DrainPaceTest {
    private static final ServiceKey API = new ServiceKey(CoreFixture.CLUSTER, "api");

    private final CoreFixture fixture = new CoreFixture(6);
    private final TaskDefinitionKey web = fixture.definition("web", CoreFixture.SMALL);
    private final WorkerId old = fixture.worker(8192, 8192, Map.of());
    private final MultiServiceDriver driver = new MultiServiceDriver(fixture);

    private void drain(Duration deadline, @Nullable Rate pace) {
        fixture.apply(new InstanceCommand.DrainWorker(old, deadline.toMillis(), pace));
    }

    private List<Task> wantedOn(WorkerId worker) {
        return fixture.state().aliveOn(worker).filter(Task::wanted).toList();
    }

    @ParameterizedTest
    @CsvSource({"1,30", "2,60", "3,7"})
    void servicesMoveNoMoreTasksThanThePaceAllows(int count, int seconds) {
        fixture.createService(web, 5, 100, 200);
        fixture.createService(web, 4, spec -> {}, API);
        driver.converge();
        fixture.worker(8192, 8192, Map.of());
        long began = fixture.time.nowMillis();
        drain(Duration.ZERO, new Rate(count, seconds * 1_000L));
        for (int step = 0; step < 400 && !wantedOn(old).isEmpty(); step++) {
            driver.reconcile();
            driver.runAgents();
            fixture.pass(Duration.ofSeconds(1));
            StateInvariants.check(fixture.state());
            long turns = 1 + (fixture.time.nowMillis() - began) / (seconds * 1_000L);
            int there = wantedOn(old).size();
            assertThat(9 - there).as("moved").isLessThanOrEqualTo((int) turns * count);
            assertThat(driver.wanted(CoreFixture.WEB).size()
                            + driver.wanted(API).size()
                            - 9)
                    .as("started before others stop")
                    .isLessThanOrEqualTo((int) turns * count - (9 - there));
        }
        assertThat(wantedOn(old)).as("it comes to an end").isEmpty();
        driver.converge();
        assertThat(driver.wanted(CoreFixture.WEB)).hasSize(5);
        assertThat(driver.wanted(API)).hasSize(4);
    }

    @Test
    void whatStillRunsAtTheDeadlineIsStopped() {
        TaskId alone = fixture.started(fixture.apply(fixture.run(web, old, null)));
        fixture.observe(alone, Status.RUNNING, null);
        fixture.createService(web, 1, 100, 200);
        driver.converge();
        TaskId busy = driver.wanted(CoreFixture.WEB).getFirst().id();
        fixture.apply(
                new TaskCommand.ProtectTasks(List.of(busy), Duration.ofHours(9).toMillis()));
        drain(Duration.ofMinutes(10), null);
        fixture.pass(Duration.ofSeconds(599));
        assertThat(wantedOn(old)).hasSize(2);
        fixture.pass(Duration.ofSeconds(1));
        assertThat(wantedOn(old)).isEmpty();
        assertThat(fixture.task(alone).stopCode()).isEqualTo("TerminationNotice");
        assertThat(fixture.task(busy).stoppedReason())
                .isEqualTo("The time to drain container instance " + old + " is over.");
        assertThat(fixture.machine(old).status()).isEqualTo(Worker.Status.DRAINING);
    }

    @Test
    void aMachineThatIsActiveAgainHasNoDeadlineAndNoPace() {
        TaskId alone = fixture.started(fixture.apply(fixture.run(web, old, null)));
        drain(Duration.ofMinutes(1), new Rate(1, 1_000));
        fixture.apply(new InstanceCommand.SetWorkerStatus(List.of(old), Worker.Status.ACTIVE));
        fixture.apply(new InstanceCommand.SetWorkerStatus(List.of(old), Worker.Status.DRAINING));
        fixture.pass(Duration.ofMinutes(5));
        assertThat(fixture.task(alone).wanted()).isTrue();
        assertThat(fixture.machine(old).drain()).isNull();
    }

    @Test
    void aLaterDeadlineReplacesTheEarlierOne() {
        TaskId alone = fixture.started(fixture.apply(fixture.run(web, old, null)));
        drain(Duration.ofMinutes(1), null);
        drain(Duration.ofMinutes(3), null);
        fixture.pass(Duration.ofMinutes(2));
        assertThat(fixture.task(alone).wanted()).isTrue();
        fixture.pass(Duration.ofMinutes(1));
        assertThat(fixture.task(alone).wanted()).isFalse();
    }

    @Test
    void unknownMachinesAreRefused() {
        Reply reply = fixture.apply(new InstanceCommand.DrainWorker(fixture.ids.worker(), 0, null));
        assertThat(reply).isInstanceOf(Reply.Refused.class);
    }
}
