package io.gantry.control.services.ecs.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.WorkerId;
import io.gantry.control.services.ecs.World;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.command.ServiceCommand.CommitPlan;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.PlacementStrategy;
import software.amazon.awssdk.services.ecs.model.Service;

/** Tests services that are planned before the plans of other services have been applied. */
class InFlightPlansTest {
    /** So many tasks fit on a machine. */
    private static final int ROOM = 16;

    private static final ServiceKey A = new ServiceKey(World.CLUSTER, "a");
    private static final ServiceKey B = new ServiceKey(World.CLUSTER, "b");
    private static final ServiceKey C = new ServiceKey(World.CLUSTER, "c");

    private final World world = new World();
    private final ServiceLoop loop = new ServiceLoop(world.log, world.log, world.time, world.ids, world.random);

    @BeforeEach
    void lead() {
        world.log.addListener(new Notices(() -> loop));
        loop.start();
    }

    /** Wants to fill the machine that has the least room. */
    private void create(ServiceKey key, int tasks) {
        world.log.apply(new ServiceCommand.CreateService(
                key,
                Service.builder()
                        .serviceName(key.name())
                        .placementStrategy(PlacementStrategy.builder()
                                .type("binpack")
                                .field("memory")
                                .build())
                        .build(),
                tasks,
                List.of(),
                world.definition,
                world.ids.deployment(),
                null,
                ""));
    }

    private WorkerId machine() {
        WorkerId worker = world.worker();
        world.connect(worker);
        return worker;
    }

    private long tasksOf(ServiceKey key) {
        return world.log.ecs().aliveOf(key).filter(Task::wanted).count();
    }

    @Test
    void plansLeaveEachOtherTheirPlaces() {
        world.run(machine());
        machine();
        machine();
        List.of(A, B, C).forEach(key -> create(key, ROOM - 1));
        world.time.advance(Duration.ofMillis(100));
        assertThat(List.of(tasksOf(A), tasksOf(B), tasksOf(C))).containsOnly(ROOM - 1L);
        assertThat(world.log.applied().stream().filter(CommitPlan.class::isInstance))
                .as("none had to be made again")
                .hasSize(3);
    }

    @Test
    void whatIsScarceIsGivenOutToTheLastPlace() {
        machine();
        create(A, ROOM - 4);
        create(B, ROOM - 4);
        world.time.advance(Duration.ofMillis(100));
        assertThat(tasksOf(A) + tasksOf(B)).isEqualTo(ROOM);
        assertThat(world.log.ecs().services().values())
                .as("one of them says what it lacks")
                .filteredOn(each ->
                        each.events().stream().anyMatch(event -> event.message().contains("unable")))
                .hasSize(1);
    }
}
