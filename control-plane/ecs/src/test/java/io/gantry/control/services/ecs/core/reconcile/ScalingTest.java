package io.gantry.control.services.ecs.core.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.WorkerId;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.ecs.model.PlacementStrategy;

/** Tests the distribution of a service's tasks while it scales out and in. */
class ScalingTest {
    private static final String ZONE = "ecs.availability-zone";

    private void scale(CoreFixture fixture, TaskDefinitionKey app, int desired, PlacementStrategy... strategies) {
        if (fixture.state().services().get(CoreFixture.WEB) == null) {
            fixture.createService(app, 0, 100, 200);
        }
        Service service = fixture.service();
        fixture.apply(new ServiceCommand.UpdateService(
                CoreFixture.WEB,
                service.version(),
                service.spec().toBuilder().placementStrategy(strategies).build(),
                desired,
                app,
                0));
        new ServiceDriver(fixture).converge();
        assertThat(new ServiceDriver(fixture).wanted()).hasSize(desired);
    }

    private static Map<String, Long> zones(CoreFixture fixture) {
        return new ServiceDriver(fixture)
                .wanted().stream()
                        .collect(Collectors.groupingBy(
                                task -> fixture.machine(task.worker())
                                        .attributes()
                                        .getOrDefault(ZONE, "-"),
                                TreeMap::new,
                                Collectors.counting()));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void zonesStayWithinOneOfEachOtherWhereThereIsRoom(long seed) {
        var fixture = new CoreFixture(seed);
        TaskDefinitionKey app = fixture.definition("app", CoreFixture.SMALL);
        for (int i = 0; i < 7; i++) {
            fixture.worker(1 << 16, 1 << 16, Map.of(ZONE, i < 4 ? "a" : i < 6 ? "b" : "c"));
        }
        for (int i = 0; i < 6; i++) {
            scale(fixture, app, fixture.random.nextInt(20));
            Map<String, Long> zones = zones(fixture);
            long most = zones.values().stream().mapToLong(each -> each).max().orElse(0);
            long fewest = zones.size() < 3
                    ? 0
                    : zones.values().stream().mapToLong(each -> each).min().orElse(0);
            assertThat(most - fewest).as("%s", zones).isLessThanOrEqualTo(1);
        }
    }

    @Test
    void binpackEmptiesTheMachineThatHasMostFree() {
        var fixture = new CoreFixture(1);
        TaskDefinitionKey app = fixture.definition("app", CoreFixture.SMALL);
        WorkerId small = fixture.worker(4096, 256, Map.of());
        WorkerId large = fixture.worker(4096, 4096, Map.of());
        var binpack =
                PlacementStrategy.builder().type("binpack").field("memory").build();
        scale(fixture, app, 4, binpack);
        assertThat(fixture.state().aliveOn(small)).hasSize(2);
        scale(fixture, app, 2, binpack);
        assertThat(fixture.state().aliveOn(small)).hasSize(2);
        assertThat(fixture.state().aliveOn(large)).isEmpty();
    }

    @Test
    void tasksWithoutAZoneGoFirst() {
        var fixture = new CoreFixture(1);
        TaskDefinitionKey app = fixture.definition("app", CoreFixture.SMALL);
        fixture.worker(512, 4096, Map.of(ZONE, "a"));
        fixture.worker(4096, 4096, Map.of());
        scale(fixture, app, 4);
        assertThat(zones(fixture)).isEqualTo(Map.of("a", 2L, "-", 2L));
        scale(fixture, app, 2);
        assertThat(zones(fixture)).isEqualTo(Map.of("a", 2L));
    }
}
