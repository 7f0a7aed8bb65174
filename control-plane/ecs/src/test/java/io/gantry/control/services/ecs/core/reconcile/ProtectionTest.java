package io.gantry.control.services.ecs.core.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.check.Check;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.StateInvariants;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand.ContainerSeen;
import io.gantry.control.services.ecs.core.command.TaskCommand.Observation;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Health;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ProtectionTest {
    private static final long HOUR = Duration.ofHours(1).toMillis();

    private final CoreFixture fixture = new CoreFixture(5);
    private final TaskDefinitionKey web = fixture.definition("web", CoreFixture.SMALL);
    private final WorkerId worker = fixture.worker(8192, 8192, Map.of());
    private final ServiceDriver driver = new ServiceDriver(fixture);

    private List<TaskId> serving(int desired, int min, int max) {
        fixture.createService(web, desired, min, max);
        driver.converge();
        return driver.wanted().stream().map(Task::id).toList();
    }

    private EcsReply.Protected protect(long millis, TaskId... tasks) {
        return (EcsReply.Protected) fixture.apply(new TaskCommand.ProtectTasks(List.of(tasks), millis));
    }

    private List<TaskId> wanted() {
        return driver.wanted().stream().map(Task::id).toList();
    }

    @Test
    void scalingInPassesProtectedTasksBy() {
        List<TaskId> tasks = serving(4, 100, 200);
        TaskId first = tasks.get(3);
        TaskId second = tasks.get(1);
        assertThat(protect(HOUR, first, second)).isEqualTo(new EcsReply.Protected(List.of(first, second), List.of()));
        fixture.updateService(web, 2, false);
        driver.converge();
        assertThat(wanted()).containsExactlyInAnyOrder(first, second);
    }

    @Test
    void moreProtectedTasksThanDesiredStayAndTheServiceSaysWhy() {
        List<TaskId> tasks = serving(3, 100, 200);
        protect(HOUR, tasks.get(0), tasks.get(1));
        fixture.updateService(web, 1, false);
        driver.converge();
        assertThat(wanted()).containsExactlyInAnyOrder(tasks.get(0), tasks.get(1));
        assertThat(driver.latestEvent())
                .isEqualTo("service web was unable to reach steady state because task set ("
                        + fixture.service().primary().id()
                        + ") was unable to scale in. Reason: The number of protected tasks"
                        + " are more than the desired count of tasks.");
        assertThat(fixture.service().steady()).isFalse();
        fixture.pass(Duration.ofHours(1));
        driver.converge();
        assertThat(wanted()).hasSize(1);
        assertThat(driver.latestEvent()).isEqualTo("(service web) has reached a steady state.");
    }

    @Test
    void aRollOutWaitsForProtectedTasks() {
        List<TaskId> tasks = serving(2, 100, 200);
        String before = fixture.service().primary().id();
        protect(HOUR, tasks.get(0));
        TaskDefinitionKey second = fixture.definition("web", CoreFixture.SMALL);
        fixture.updateService(second, 2, true);
        driver.converge();
        assertThat(wanted()).hasSize(3).contains(tasks.get(0)).doesNotContain(tasks.get(1));
        assertThat(fixture.service().deployments()).hasSize(2);
        assertThat(driver.latestEvent()).contains("task set (" + before + ") was unable to scale in.");
        protect(0, tasks.get(0));
        driver.converge();
        assertThat(wanted()).hasSize(2).doesNotContain(tasks.get(0));
        assertThat(fixture.service().deployments()).hasSize(1);
    }

    @Test
    void aPlanMadeBeforeTheProtectionStopsNothingThatIsProtected() {
        List<TaskId> tasks = serving(2, 100, 200);
        fixture.updateService(web, 0, false);
        var plan =
                Check.present(Reconciler.next(fixture.state(), fixture.service(), fixture.ids, fixture.random), "plan");
        assertThat(plan.stops()).hasSize(2);
        fixture.updateService(web, 2, false);
        protect(HOUR, tasks.get(0));
        fixture.updateService(web, 0, false);
        fixture.apply(new ServiceCommand.CommitPlan(
                plan.service(), fixture.service().version(), plan.launch(), plan.starts(), plan.stops(), null));
        assertThat(wanted()).containsExactly(tasks.get(0));
    }

    @Test
    void eachCallSetsTheTimeAnewAndLeavesOneDeadline() {
        TaskId task = serving(1, 100, 200).getFirst();
        long start = fixture.state().nowMillis();
        long version = fixture.task(task).version();
        protect(HOUR, task);
        assertThat(fixture.task(task).protectedUntilMillis()).isEqualTo(start + HOUR);
        fixture.pass(Duration.ofMinutes(40));
        protect(HOUR, task);
        fixture.pass(Duration.ofMinutes(40));
        assertThat(fixture.task(task).isProtected(fixture.state().nowMillis())).isTrue();
        StateInvariants.check(fixture.state());
        fixture.pass(Duration.ofMinutes(20));
        assertThat(fixture.task(task).isProtected(fixture.state().nowMillis())).isFalse();
        assertThat(fixture.task(task).protectedUntilMillis()).isZero();
        assertThat(fixture.task(task).version()).isEqualTo(version);
        StateInvariants.check(fixture.state());
    }

    @Test
    void stopTaskAndFailedHealthAndTheMachinesEndStopProtectedTasks() {
        List<TaskId> tasks = serving(3, 100, 200);
        protect(HOUR, tasks.get(0), tasks.get(1), tasks.get(2));
        fixture.apply(new TaskCommand.StopTask(tasks.get(0), "UserInitiated", "enough"));
        assertThat(fixture.task(tasks.get(0)).wanted()).isFalse();
        reportHealth(tasks.get(1), Health.UNHEALTHY);
        driver.converge();
        assertThat(wanted()).hasSize(3).contains(tasks.get(2)).doesNotContain(tasks.get(1));
        fixture.apply(new InstanceCommand.DeregisterWorker(worker, true));
        assertThat(fixture.task(tasks.get(2)).last()).isEqualTo(Status.STOPPED);
        StateInvariants.check(fixture.state());
    }

    private void reportHealth(TaskId task, Health health) {
        var seen = new ContainerSeen("main", null, null, null, null, null, null, health);
        fixture.apply(new TaskCommand.ObserveTasks(List.of(new Observation(task, null, null, List.of(seen), 0, 0, 0))));
    }

    @Test
    void withoutRoomUnhealthyTasksAreReplacedOneByOne() {
        List<TaskId> tasks = serving(3, 50, 100);
        tasks.forEach(task -> reportHealth(task, Health.UNHEALTHY));
        driver.reconcile();
        assertThat(wanted()).hasSize(2);
        driver.converge();
        assertThat(wanted()).hasSize(3).doesNotContainAnyElementsOf(tasks);
    }

    @Test
    void noMoreTasksAreProtectedThanTheServiceShouldHave() {
        List<TaskId> tasks = serving(3, 100, 200);
        fixture.updateService(web, 2, false);
        EcsReply.Protected reply = protect(HOUR, tasks.get(0), tasks.get(1), tasks.get(2));
        assertThat(reply.set()).containsExactly(tasks.get(0), tasks.get(1));
        assertThat(reply.blocked()).containsExactly(tasks.get(2));
        assertThat(protect(2 * HOUR, tasks.get(0)).set()).as("again").hasSize(1);
        fixture.updateService(web, 1, false);
        assertThat(protect(HOUR, tasks.get(0)).blocked()).containsExactly(tasks.get(0));
        assertThat(protect(0, tasks.get(0)).set()).containsExactly(tasks.get(0));
        assertThat(protect(HOUR, tasks.get(1)).set()).containsExactly(tasks.get(1));
    }

    @Test
    void tasksOfNobodyAndThoseThatStopAreLeftOut() {
        TaskId single = fixture.started(fixture.apply(fixture.run(web, worker, null)));
        TaskId stopping = serving(1, 100, 200).getFirst();
        fixture.apply(new TaskCommand.StopTask(stopping, "UserInitiated", "enough"));
        assertThat(protect(HOUR, single, stopping, fixture.ids.task()))
                .isEqualTo(new EcsReply.Protected(List.of(), List.of()));
    }
}
