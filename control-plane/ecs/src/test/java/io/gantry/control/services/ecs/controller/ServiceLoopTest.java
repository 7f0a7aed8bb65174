package io.gantry.control.services.ecs.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.TaskId;
import io.gantry.control.services.ecs.World;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand.ContainerSeen;
import io.gantry.control.services.ecs.core.command.TaskCommand.Observation;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.Service;

class ServiceLoopTest {
    private static final ServiceKey LARGE = new ServiceKey(World.CLUSTER, "large");
    private static final int TASKS = 1_600;
    private static final int TASKS_OF_A_MACHINE = 16;

    private final World world = new World();
    private final ServiceLoop loop = new ServiceLoop(world.log, world.log, world.time, world.ids, world.random);

    private long alive() {
        return world.log.ecs().aliveOf(LARGE).filter(Task::wanted).count();
    }

    private void pass(int millis) {
        world.time.advance(Duration.ofMillis(millis));
    }

    @Test
    void aHealthCheckFromBeforeAnOutageReplacesNothingButMissingTasksAreStarted() {
        world.connect(world.worker());
        var afterOutage = new ServiceLoop(world.log, world.log, world.time, world.ids, world.random, _ -> true);
        world.log.addListener(new Notices(() -> afterOutage));
        afterOutage.start();
        world.log.apply(new ServiceCommand.CreateService(
                LARGE,
                Service.builder().serviceName("large").build(),
                2,
                List.of(),
                world.definition,
                world.ids.deployment(),
                null,
                ""));
        pass(1_000);
        List<TaskId> tasks = world.log.ecs().aliveOf(LARGE).map(Task::id).toList();
        tasks.forEach(task -> world.observe(task, Status.RUNNING));
        var failing = new ContainerSeen("main", null, null, null, null, null, null, Task.Health.UNHEALTHY);
        world.log.apply(new TaskCommand.ObserveTasks(
                List.of(new Observation(tasks.getFirst(), null, null, List.of(failing), 0, 0, 0))));
        pass(10_000);
        assertThat(world.log.ecs().aliveOf(LARGE)).hasSize(2).anyMatch(task -> task.health() == Task.Health.UNHEALTHY);

        world.observe(tasks.getLast(), Status.STOPPED);
        pass(10_000);
        assertThat(world.log.ecs().aliveOf(LARGE))
                .hasSize(2)
                .allMatch(Task::wanted)
                .map(Task::id)
                .contains(tasks.getFirst())
                .doesNotContain(tasks.getLast());
    }

    @Test
    void aLargeServiceIsLookedAtNowAndThenHoweverOftenItIsTouched() {
        for (int i = 0; i <= TASKS / TASKS_OF_A_MACHINE; i++) {
            world.connect(world.worker());
        }
        world.log.addListener(new Notices(() -> loop));
        loop.start();
        world.log.apply(new ServiceCommand.CreateService(
                LARGE,
                Service.builder().serviceName("large").build(),
                TASKS,
                List.of(),
                world.definition,
                world.ids.deployment(),
                null,
                ""));
        pass(1_000);
        List<TaskId> tasks = world.log.ecs().aliveOf(LARGE).map(Task::id).toList();
        assertThat(tasks).hasSize(TASKS);
        world.observe(tasks.getFirst(), Status.RUNNING);
        world.observe(tasks.getLast(), Status.RUNNING);
        pass(1_000);

        world.observe(tasks.getFirst(), Status.STOPPED);
        pass(8);
        assertThat(alive()).as("the first is replaced at once").isEqualTo(TASKS);
        world.observe(tasks.getLast(), Status.STOPPED);
        pass(5);
        assertThat(alive()).as("the other has to wait").isEqualTo(TASKS - 1);
        pass(30);
        assertThat(alive()).as("but not for long").isEqualTo(TASKS);
    }
}
