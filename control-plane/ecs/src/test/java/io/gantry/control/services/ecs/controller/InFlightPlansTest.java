package io.gantry.control.services.ecs.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.WorkerId;
import io.gantry.control.services.ecs.ClusterFixture;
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

    private static final ServiceKey A = new ServiceKey(ClusterFixture.CLUSTER, "a");
    private static final ServiceKey B = new ServiceKey(ClusterFixture.CLUSTER, "b");
    private static final ServiceKey C = new ServiceKey(ClusterFixture.CLUSTER, "c");

    private final ClusterFixture cluster = new ClusterFixture();
    private final ServiceLoop loop =
            new ServiceLoop(cluster.log, cluster.log, cluster.time, cluster.ids, cluster.random);

    @BeforeEach
    void lead() {
        cluster.log.addListener(new DirtyKeyListener(() -> loop));
        loop.start();
    }

    /** Wants to fill the machine that has the least room. */
    private void create(ServiceKey key, int tasks) {
        cluster.log.apply(new ServiceCommand.CreateService(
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
                cluster.definition,
                cluster.ids.deployment(),
                null,
                ""));
    }

    private WorkerId machine() {
        WorkerId worker = cluster.worker();
        cluster.connect(worker);
        return worker;
    }

    private long tasksOf(ServiceKey key) {
        return cluster.log.ecs().aliveOf(key).filter(Task::wanted).count();
    }

    @Test
    void plansLeaveEachOtherTheirPlaces() {
        cluster.run(machine());
        machine();
        machine();
        List.of(A, B, C).forEach(key -> create(key, ROOM - 1));
        cluster.time.advance(Duration.ofMillis(100));
        assertThat(List.of(tasksOf(A), tasksOf(B), tasksOf(C))).containsOnly(ROOM - 1L);
        assertThat(cluster.log.applied().stream().filter(CommitPlan.class::isInstance))
                .as("none had to be made again")
                .hasSize(3);
    }

    @Test
    void whatIsScarceIsGivenOutToTheLastPlace() {
        machine();
        create(A, ROOM - 4);
        create(B, ROOM - 4);
        cluster.time.advance(Duration.ofMillis(100));
        assertThat(tasksOf(A) + tasksOf(B)).isEqualTo(ROOM);
        assertThat(cluster.log.ecs().services().values())
                .as("one of them says what it lacks")
                .filteredOn(each ->
                        each.events().stream().anyMatch(event -> event.message().contains("unable")))
                .hasSize(1);
    }
}
