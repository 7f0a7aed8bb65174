package io.gantry.control.services.ecs.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.TaskId;
import io.gantry.control.services.ecs.ClusterFixture;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand.ContainerSeen;
import io.gantry.control.services.ecs.core.command.TaskCommand.Observation;
import io.gantry.control.services.ecs.core.reconcile.PullWait;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.Service;

class ServiceLoopTest {
    private static final ServiceKey LARGE = new ServiceKey(ClusterFixture.CLUSTER, "large");
    private static final int TASKS = 1_600;
    private static final int TASKS_OF_A_MACHINE = 16;

    private final ClusterFixture cluster = new ClusterFixture();
    private final ServiceLoop loop =
            new ServiceLoop(cluster.log, cluster.log, cluster.time, cluster.ids, cluster.random);

    private long alive() {
        return cluster.log.ecs().aliveOf(LARGE).filter(Task::wanted).count();
    }

    private void pass(int millis) {
        cluster.time.advance(Duration.ofMillis(millis));
    }

    @Test
    void aHealthCheckFromBeforeAnOutageReplacesNothingButMissingTasksAreStarted() {
        cluster.connect(cluster.worker());
        var afterOutage = new ServiceLoop(
                cluster.log,
                cluster.log,
                cluster.time,
                cluster.ids,
                cluster.random,
                _ -> true,
                (_, _) -> PullWait.NONE);
        cluster.log.addListener(new DirtyKeyListener(() -> afterOutage));
        afterOutage.start();
        cluster.log.apply(new ServiceCommand.CreateService(
                LARGE,
                Service.builder().serviceName("large").build(),
                2,
                List.of(),
                cluster.definition,
                cluster.ids.deployment(),
                null,
                ""));
        pass(1_000);
        List<TaskId> tasks = cluster.log.ecs().aliveOf(LARGE).map(Task::id).toList();
        tasks.forEach(task -> cluster.observe(task, Status.RUNNING));
        var failing = new ContainerSeen("main", null, null, null, null, null, null, Task.Health.UNHEALTHY);
        cluster.log.apply(new TaskCommand.ObserveTasks(
                List.of(new Observation(tasks.getFirst(), null, null, List.of(failing), 0, 0, 0))));
        pass(10_000);
        assertThat(cluster.log.ecs().aliveOf(LARGE))
                .hasSize(2)
                .anyMatch(task -> task.health() == Task.Health.UNHEALTHY);

        cluster.observe(tasks.getLast(), Status.STOPPED);
        pass(10_000);
        assertThat(cluster.log.ecs().aliveOf(LARGE))
                .hasSize(2)
                .allMatch(Task::wanted)
                .map(Task::id)
                .contains(tasks.getFirst())
                .doesNotContain(tasks.getLast());
    }

    @Test
    void aLargeServiceIsLookedAtNowAndThenHoweverOftenItIsTouched() {
        for (int i = 0; i <= TASKS / TASKS_OF_A_MACHINE; i++) {
            cluster.connect(cluster.worker());
        }
        cluster.log.addListener(new DirtyKeyListener(() -> loop));
        loop.start();
        cluster.log.apply(new ServiceCommand.CreateService(
                LARGE,
                Service.builder().serviceName("large").build(),
                TASKS,
                List.of(),
                cluster.definition,
                cluster.ids.deployment(),
                null,
                ""));
        pass(1_000);
        List<TaskId> tasks = cluster.log.ecs().aliveOf(LARGE).map(Task::id).toList();
        assertThat(tasks).hasSize(TASKS);
        cluster.observe(tasks.getFirst(), Status.RUNNING);
        cluster.observe(tasks.getLast(), Status.RUNNING);
        pass(1_000);

        cluster.observe(tasks.getFirst(), Status.STOPPED);
        pass(8);
        assertThat(alive()).as("the first is replaced at once").isEqualTo(TASKS);
        cluster.observe(tasks.getLast(), Status.STOPPED);
        pass(5);
        assertThat(alive()).as("the other has to wait").isEqualTo(TASKS - 1);
        pass(30);
        assertThat(alive()).as("but not for long").isEqualTo(TASKS);
    }
}
