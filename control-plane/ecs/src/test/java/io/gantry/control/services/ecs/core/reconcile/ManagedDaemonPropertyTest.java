package io.gantry.control.services.ecs.core.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.StateInvariants;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.Worker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks under random events that each container instance gets one daemon task, before other tasks. */
class ManagedDaemonPropertyTest {
    private static final int STEPS = 500;

    private CoreFixture fixture = new CoreFixture(0);
    private DaemonDriver driver = new DaemonDriver(fixture);
    private final List<WorkerId> workers = new ArrayList<>();
    private final List<TaskDefinitionKey> definitions = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void daemonsComeFirstAndInTheEndRunEverywhere(long seed) {
        fixture = new CoreFixture(seed);
        driver = new DaemonDriver(fixture);
        workers.add(driver.worker());
        workers.add(driver.worker());
        definitions.add(driver.definition());
        definitions.add(driver.definition());
        fixture.createService(fixture.definition("web", CoreFixture.SMALL), 3, 50, 200);
        for (int i = 0; i < STEPS; i++) {
            ClusterState before = fixture.state();
            step();
            StateInvariants.check(fixture.state());
            assertOthersStartBesideDaemonsOnly(before, fixture.state());
        }
        healAndCheck();
    }

    private void step() {
        switch (fixture.random.nextInt(16)) {
            case 0 -> workers.add(driver.worker());
            case 1 -> fixture.apply(new InstanceCommand.DeregisterWorker(any(workers), true));
            case 2 -> driver.set(any(workers), Worker.Status.DRAINING);
            case 3 -> driver.set(any(workers), Worker.Status.ACTIVE);
            case 4 -> fixture.apply(new InstanceCommand.InterruptWorker(any(workers), 30_000));
            case 5 -> disconnect(any(workers));
            case 6 -> reconnect(any(workers));
            case 7 -> driver.create(any(definitions));
            case 8 -> driver.update(any(definitions));
            case 9 -> seldom();
            case 10 -> crash();
            case 11 -> driver.startOtherTask(any(workers));
            case 12, 13 -> driver.plan();
            default -> driver.round(Duration.ofSeconds(fixture.random.nextInt(20)));
        }
    }

    private void seldom() {
        if (fixture.random.nextInt(6) == 0) {
            driver.delete();
        } else {
            fixture.apply(new TaskCommand.StopTask(anyTask(), "UserInitiated", "why not"));
        }
    }

    private void disconnect(WorkerId worker) {
        fixture.apply(new InstanceCommand.DisconnectWorker(
                worker, fixture.machine(worker).session()));
    }

    private void reconnect(WorkerId worker) {
        Worker machine = fixture.machine(worker);
        if (machine.status() != Worker.Status.INACTIVE && !machine.connected()) {
            fixture.connect(worker);
        }
    }

    private void crash() {
        Task task = fixture.state().tasks().get(anyTask());
        if (task != null && task.alive()) {
            fixture.observe(task.id(), Status.STOPPED, 1);
        }
    }

    private TaskId anyTask() {
        List<TaskId> tasks = fixture.state().tasks().values().map(Task::id).toList();
        return tasks.isEmpty() ? fixture.ids.task() : any(tasks);
    }

    private <T> T any(List<T> list) {
        return list.get(fixture.random.nextInt(list.size()));
    }

    /** Unless the daemon is being deleted or has never worked. */
    private static void assertOthersStartBesideDaemonsOnly(ClusterState before, ClusterState after) {
        var daemon = before.managed().daemons().get(DaemonDriver.AGENT);
        if (daemon == null || !daemon.active() || daemon.stalled()) {
            return;
        }
        after.tasks()
                .values()
                .filter(task -> before.tasks().get(task.id()) == null)
                .filter(task -> task.service() == null || !isDaemon(task.service()))
                .filter(task -> after.managed().daemons().get(DaemonDriver.AGENT) != null)
                .filter(task -> task.alive())
                .forEach(task -> assertThat(after.tasksOn(task.worker())
                                .filter(each -> each.service() != null && isDaemon(each.service())))
                        .as("a daemon came before " + task.group())
                        .isNotEmpty());
    }

    private static boolean isDaemon(ServiceKey key) {
        return key.isDaemon();
    }

    /** Once nothing goes wrong any more, each active machine has its task. */
    private void healAndCheck() {
        workers.forEach(this::reconnect);
        workers.forEach(worker -> driver.set(worker, Worker.Status.ACTIVE));
        fixture.pass(Duration.ofMinutes(20));
        driver.create(definitions.getFirst());
        driver.update(definitions.getFirst());
        driver.converge();
        driver.create(definitions.getFirst());
        driver.converge();
        List<WorkerId> active = fixture.state()
                .workers()
                .values()
                .filter(worker -> worker.status() == Worker.Status.ACTIVE)
                .map(Worker::id)
                .toList();
        assertThat(driver.draining()).isEmpty();
        assertThat(driver.places()).containsExactlyElementsOf(active);
        assertThat(driver.tasks())
                .allMatch(task -> task.last() == Status.RUNNING
                        && task.deployment() == driver.daemon().target());
    }
}
