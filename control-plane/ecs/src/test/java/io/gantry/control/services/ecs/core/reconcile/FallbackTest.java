package io.gantry.control.services.ecs.core.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.command.ClusterCommand;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.CapacityProvider;
import software.amazon.awssdk.services.ecs.model.CapacityProviderStrategyItem;

/** The tag {@code gantry:capacity-fallback}. */
class FallbackTest {
    private final CoreFixture fixture = new CoreFixture(1);
    private final ServiceDriver driver = new ServiceDriver(fixture);

    @BeforeEach
    void begin() {
        for (String name : List.of("a", "b", "c")) {
            fixture.apply(new ClusterCommand.CreateCapacityProvider(
                    CapacityProvider.builder().name(name).build()));
        }
        fixture.apply(new ClusterCommand.SetClusterCapacity(CoreFixture.CLUSTER, List.of("a", "b", "c"), List.of()));
    }

    private void worker(String provider, int tasks) {
        fixture.worker(256 * tasks, 65_536, Map.of("gantry.capacity-provider", provider));
    }

    private void create(int desired, String fallback) {
        fixture.createService(
                fixture.definition("web", CoreFixture.SMALL),
                desired,
                spec -> spec.capacityProviderStrategy(CapacityProviderStrategyItem.builder()
                        .capacityProvider("a")
                        .base(0)
                        .weight(1)
                        .build()),
                CoreFixture.WEB,
                Map.of("gantry:capacity-fallback", fallback));
    }

    private Map<String, Long> shares() {
        return driver.wanted().stream()
                .collect(Collectors.groupingBy(
                        task -> String.valueOf(task.provision().provider()), TreeMap::new, Collectors.counting()));
    }

    @Test
    void providersAreTriedInTheirOrderOneAfterTheOther() {
        worker("a", 2);
        worker("b", 9);
        worker("c", 1);
        create(5, "c+b");
        driver.converge();
        assertThat(shares()).isEqualTo(Map.of("a", 2L, "b", 2L, "c", 1L));
    }

    @Test
    void withRoomAtTheFirstOneNobodyGoesElsewhereAndOnScaleInTheOthersGoFirst() {
        worker("a", 2);
        worker("b", 9);
        create(4, "b");
        driver.converge();
        assertThat(shares()).isEqualTo(Map.of("a", 2L, "b", 2L));
        worker("a", 9);
        fixture.updateService(fixture.service().primary().taskDefinition(), 6, false);
        driver.converge();
        assertThat(shares()).isEqualTo(Map.of("a", 4L, "b", 2L));
        fixture.updateService(fixture.service().primary().taskDefinition(), 4, false);
        driver.converge();
        assertThat(shares()).isEqualTo(Map.of("a", 4L));
    }

    @Test
    void providersThatTheClusterHasNoLongerAreLeftOut() {
        worker("b", 9);
        fixture.apply(new ClusterCommand.SetClusterCapacity(CoreFixture.CLUSTER, List.of("a"), List.of()));
        create(1, "b");
        driver.converge();
        assertThat(driver.wanted()).isEmpty();
        assertThat(driver.latestEvent()).contains("No Container Instances were found in your capacity");
    }
}
