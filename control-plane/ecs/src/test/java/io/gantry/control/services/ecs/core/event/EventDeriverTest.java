package io.gantry.control.services.ecs.core.event;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.event.EcsEvent.DeploymentChanged;
import io.gantry.control.services.ecs.core.event.EcsEvent.ServiceAction;
import io.gantry.control.services.ecs.core.event.EcsEvent.TaskChanged;
import io.gantry.control.services.ecs.core.event.EcsEvent.WorkerChanged;
import io.gantry.control.services.ecs.core.reconcile.Reconciler;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class EventDeriverTest {
    private final CoreFixture fixture = new CoreFixture(5);
    private final TaskDefinitionKey web = fixture.definition("web", CoreFixture.SMALL);
    private ClusterState previous = fixture.state();

    /** What has happened since the question before. */
    private List<String> newEvents() {
        List<EcsEvent> found = EventDeriver.between(previous, fixture.state());
        previous = fixture.state();
        return found.stream().map(EventDeriverTest::text).toList();
    }

    private static String text(EcsEvent event) {
        return switch (event) {
            case TaskChanged(var task) -> "task %d %s".formatted(task.version(), task.last());
            case WorkerChanged(var worker) -> "machine %d".formatted(worker.version());
            case DeploymentChanged(var _, var deployment) ->
                deployment.rollout()
                        + ": "
                        + Objects.toString(deployment.rolloutReason()).replaceAll("\\d{19}", "N");
            case ServiceAction acted ->
                acted.action()
                        + (acted.reason() == null ? "" : ": " + acted.reason())
                        + (acted.tasks().isEmpty() ? "" : " of " + acted.tasks().size());
        };
    }

    /** One plan and one report of each task that it concerns, a command each. */
    private List<String> work(Status end) {
        var events = new ArrayList<String>();
        var plan = Reconciler.next(fixture.state(), fixture.service(), fixture.ids, fixture.random);
        if (plan != null) {
            fixture.apply(plan);
            events.addAll(newEvents());
        }
        List<Task> waiting = fixture.state()
                .aliveOf(CoreFixture.WEB)
                .filter(task -> !task.wanted() || task.last() == Status.PENDING)
                .toList();
        for (Task task : waiting) {
            fixture.observe(task.id(), task.wanted() ? end : Status.STOPPED, null);
            events.addAll(newEvents());
        }
        return events;
    }

    @Test
    void eachChangeOfATaskIsToldOnce() {
        WorkerId machine = fixture.worker(1024, 1024, Map.of());
        assertThat(newEvents()).containsExactly("machine 2");
        TaskId task = fixture.started(fixture.apply(fixture.run(web, machine, null)));
        assertThat(newEvents()).containsExactly("task 1 PENDING", "machine 3");
        fixture.observe(task, Status.RUNNING, null);
        assertThat(newEvents()).containsExactly("task 2 RUNNING");
        fixture.apply(new TaskCommand.StopTask(task, "UserInitiated", "enough"));
        assertThat(newEvents()).containsExactly("task 3 RUNNING");
        fixture.observe(task, Status.STOPPED, 0);
        assertThat(newEvents()).containsExactly("task 4 STOPPED", "machine 4");
        fixture.observe(task, Status.STOPPED, 0);
        fixture.pass(Duration.ofSeconds(1));
        assertThat(newEvents()).as("nothing has changed").isEmpty();
        fixture.pass(Duration.ofDays(2));
        assertThat(fixture.state().tasks().size()).isZero();
        assertThat(newEvents()).as("that it is forgotten is no event").isEmpty();
    }

    @Test
    void aServiceTellsWhatItsDiarySays() {
        fixture.createService(web, 1, 100, 200);
        assertThat(newEvents()).containsExactly("IN_PROGRESS: ECS deployment ecs-svc/N in progress.");
        fixture.worker(128, 4096, Map.of());
        newEvents();
        assertThat(work(Status.RUNNING)).containsExactly("SERVICE_TASK_PLACEMENT_FAILURE: RESOURCE:CPU");
        fixture.worker(4096, 4096, Map.of());
        newEvents();
        assertThat(work(Status.RUNNING)).containsExactly("task 1 PENDING", "machine 3", "task 2 RUNNING");
        fixture.pass(Duration.ofSeconds(40));
        assertThat(newEvents())
                .containsExactly("COMPLETED: ECS deployment ecs-svc/N completed.", "SERVICE_STEADY_STATE");
        fixture.updateService(web, 0, false);
        newEvents();
        assertThat(work(Status.RUNNING))
                .containsExactly(
                        "task 3 RUNNING", "TASKS_STOPPED of 1", "task 4 STOPPED", "machine 4", "SERVICE_STEADY_STATE");
    }

    @Test
    void aDeploymentThatFailsIsToldEvenIfNothingIsLeftOfIt() {
        fixture.worker(4096, 4096, Map.of());
        fixture.createService(
                web, 1, d -> d.deploymentCircuitBreaker(b -> b.enable(true).rollback(true)));
        work(Status.RUNNING);
        fixture.pass(Duration.ofSeconds(40));
        newEvents();
        fixture.updateService(fixture.definition("web", CoreFixture.SMALL), 1, true);
        var events = new ArrayList<String>();
        for (int i = 0; i < 10; i++) {
            events.addAll(work(Status.STOPPED));
            fixture.pass(Duration.ofMinutes(20));
            events.addAll(newEvents());
        }
        assertThat(events)
                .containsSubsequence(
                        "FAILED: ECS deployment circuit breaker: tasks failed to start.",
                        "IN_PROGRESS: ECS deployment circuit breaker: rolling back to deploymentId" + " ecs-svc/N.",
                        "COMPLETED: ECS deployment ecs-svc/N completed.")
                .containsOnlyOnce("FAILED: ECS deployment circuit breaker: tasks failed to start.");
    }

    @Test
    void idsAreReadAsTheyAreWrittenAndSortLikeTime() {
        var id = new EventId(12, 3);
        assertThat(EventId.parse(id.toString())).isEqualTo(id);
        assertThat(EventId.parse("12")).isNull();
        assertThat(id).isLessThan(EventId.endOf(12)).isGreaterThan(EventId.endOf(11));
        assertThat(id.uuid()).isNotEqualTo(new EventId(12, 4).uuid());
    }
}
