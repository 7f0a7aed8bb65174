package io.gantry.control.services.ecs.core.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.StateInvariants;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.ServiceCommand.CommitPlan;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand.ContainerSeen;
import io.gantry.control.services.ecs.core.command.TaskCommand.Observation;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Health;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.Worker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a service's plans keep their invariants and converge, under random events. */
class ReconcilerPropertyTest {
    private static final int STEPS = 400;
    private static final int MAX_PLANS = 30;

    private CoreFixture fixture = new CoreFixture(0);
    private final List<WorkerId> workers = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void plansKeepWithinThePercentagesAndLeaveWhatIsProtectedAlone(long seed) {
        fixture = new CoreFixture(seed);
        for (int i = 0; i < 3; i++) {
            workers.add(fixture.worker(1024, 2048, Map.of()));
        }
        int minimum = any(List.of(0, 50, 100));
        int maximum = any(List.of(100, 150, 200));
        fixture.createService(fixture.definition("web", CoreFixture.SMALL), 3, minimum, maximum);
        for (int step = 0; step < STEPS; step++) {
            randomStep();
            planUntilQuiet();
            StateInvariants.check(fixture.state());
        }
    }

    private void planUntilQuiet() {
        for (int plans = 0; plans < MAX_PLANS; plans++) {
            CommitPlan plan = Reconciler.next(fixture.state(), fixture.service(), fixture.ids, fixture.random);
            if (plan == null) {
                return;
            }
            ServiceTasks before = ServiceTasks.of(fixture.state(), fixture.service());
            fixture.apply(plan);
            check(before, ServiceTasks.of(fixture.state(), fixture.service()));
        }
        throw new AssertionError(
                "plans without end: " + fixture.service().events().getFirst());
    }

    private void check(ServiceTasks before, ServiceTasks after) {
        Service service = after.service();
        assertThat(after.alive()).isLessThanOrEqualTo(Math.max(before.alive(), service.maximum()));
        int least = Math.min(service.minimumHealthy(), service.desiredCount());
        assertThat(after.healthy()).isGreaterThanOrEqualTo(Math.min(before.healthy(), least));
        before.current().forEach(task -> staysIfProtected(before, task));
        before.leaving().forEach(task -> staysIfProtected(before, task));
        after.leaving().stream()
                .filter(task -> !before.leaving().contains(task))
                .forEach(started -> restoresTheMinimum(before, started, least));
    }

    /**
     * A task that will have to be replaced is started only from an earlier revision, while healthy ones are lacking.
     */
    private void restoresTheMinimum(ServiceTasks before, Task started, int minimum) {
        assertThat(started.deployment()).isNotEqualTo(before.service().primary().number());
        assertThat(fixture.machine(started.worker()).status()).isEqualTo(Worker.Status.ACTIVE);
        assertThat(before.all().filter(before::healthy).map(task -> fixture.machine(task.worker())))
                .filteredOn(worker -> worker.status() == Worker.Status.ACTIVE)
                .hasSizeLessThan(minimum);
    }

    private void staysIfProtected(ServiceTasks before, Task task) {
        if (before.isProtected(task)) {
            assertThat(fixture.task(task.id()).wanted()).as("protected").isTrue();
        }
    }

    private void randomStep() {
        switch (fixture.random.nextInt(12)) {
            case 0 -> set(Worker.Status.DRAINING);
            case 1, 2 -> set(Worker.Status.ACTIVE);
            case 3 ->
                fixture.apply(new TaskCommand.ProtectTasks(List.of(anyTask()), fixture.random.nextInt(3) * 60_000L));
            case 4 -> reportHealth(anyTask(), any(List.of(Health.HEALTHY, Health.UNHEALTHY)));
            case 5 -> fixture.apply(new TaskCommand.StopTask(anyTask(), "UserInitiated", "enough"));
            case 6 -> fixture.updateService(definition(), fixture.random.nextInt(6), false);
            case 7 ->
                fixture.updateService(fixture.definition("web", CoreFixture.SMALL), fixture.random.nextInt(6), true);
            case 8, 9 -> fixture.pass(Duration.ofSeconds(fixture.random.nextInt(60)));
            default -> runAgents();
        }
    }

    private void set(Worker.Status status) {
        fixture.apply(new InstanceCommand.SetWorkerStatus(List.of(any(workers)), status));
    }

    private TaskDefinitionKey definition() {
        return fixture.service().primary().taskDefinition();
    }

    private TaskId anyTask() {
        List<TaskId> tasks =
                fixture.state().aliveOf(CoreFixture.WEB).map(Task::id).toList();
        return tasks.isEmpty() ? fixture.ids.task() : any(tasks);
    }

    private void reportHealth(TaskId task, Health health) {
        var seen = new ContainerSeen("main", null, null, null, null, null, null, health);
        fixture.apply(new TaskCommand.ObserveTasks(List.of(new Observation(task, null, null, List.of(seen), 0, 0, 0))));
    }

    /** Some agents do what they have been told. */
    private void runAgents() {
        for (Task task : fixture.state().aliveOf(CoreFixture.WEB).toList()) {
            if (fixture.random.nextBoolean() && (!task.wanted() || task.last() == Status.PENDING)) {
                fixture.observe(task.id(), task.wanted() ? Status.RUNNING : Status.STOPPED, null);
            }
        }
    }

    private <T> T any(List<T> all) {
        return all.get(fixture.random.nextInt(all.size()));
    }
}
