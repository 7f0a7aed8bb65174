package io.gantry.control.services.ecs.core.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.check.Check;
import io.gantry.common.model.WorkerId;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.reconcile.Reconciler;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.PlacementConstraint;

/** Tests plans for clusters so large that the planner samples their container instances. */
class SampleTest {
    private static final int MACHINES = 2_400;
    private static final String ZONE = "ecs.availability-zone";

    private final CoreFixture fixture = new CoreFixture(7);

    SampleTest() {
        for (int i = 0; i < MACHINES; i++) {
            fixture.worker(4096, 4096, Map.of(ZONE, "az" + i % 3));
        }
    }

    private String zone(WorkerId worker) {
        return Check.present(fixture.machine(worker).attributes().get(ZONE), worker);
    }

    private static Demand demand(int count, String group, List<PlacementConstraint> constraints) {
        return new Demand(CoreFixture.CLUSTER, CoreFixture.SMALL, count, group, constraints, List.of());
    }

    @Test
    void tasksAreEvenOverZonesAndMachines() {
        Demand demand = demand(300, "g", List.of());
        assertThat(Sample.of(fixture.state(), demand)).isNotNull();
        List<WorkerId> places =
                Planner.plan(fixture.state(), demand, fixture.random).places();
        assertThat(places).hasSize(300).doesNotHaveDuplicates();
        assertThat(places).filteredOn(place -> zone(place).equals("az1")).hasSize(100);
    }

    @Test
    void theOnlyMachineThatSuitsIsFound() {
        WorkerId ssd = fixture.worker(4096, 4096, Map.of("disk", "ssd"));
        var constraint = PlacementConstraint.builder()
                .type("memberOf")
                .expression("attribute:disk == ssd")
                .build();
        Demand demand = demand(2, "g", List.of(constraint));
        assertThat(Planner.plan(fixture.state(), demand, fixture.random).places())
                .containsOnly(ssd, ssd);
    }

    @Test
    void tasksOfTheServiceCountOnWhicheverMachinesTheyAre() {
        fixture.createService(fixture.definition("web", CoreFixture.SMALL), 2, 0, 200);
        fixture.apply(Check.present(
                Reconciler.next(fixture.state(), fixture.service(), fixture.ids, fixture.random), "plan"));
        var taken = new TreeSet<String>();
        fixture.state().aliveOf(fixture.service().key()).forEach(task -> taken.add(zone(task.worker())));
        assertThat(taken).hasSize(2);
        Demand demand = demand(1, fixture.service().key().group(), List.of());
        for (int i = 0; i < 20; i++) {
            WorkerId place = Planner.plan(fixture.state(), demand, fixture.random)
                    .places()
                    .getFirst();
            assertThat(zone(place)).isNotIn(taken);
        }
    }

    @Test
    void aServiceOnMostMachinesIsPlannedOnAllOfThem() {
        assertThat(Sample.of(fixture.state(), demand(700, "g", List.of()))).isNull();
    }
}
