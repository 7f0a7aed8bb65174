package io.gantry.control.services.ecs.core.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.Resources;
import io.gantry.common.model.WorkerId;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.command.ClusterCommand;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.Service.Event;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.core.state.WorkerInZone;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.ecs.model.AvailabilityZoneRebalancing;
import software.amazon.awssdk.services.ecs.model.CapacityProvider;
import software.amazon.awssdk.services.ecs.model.CapacityProviderStrategyItem;
import software.amazon.awssdk.services.ecs.model.DeploymentConfiguration;
import software.amazon.awssdk.services.ecs.model.Service;

/** Tests the rebalancing of services across Availability Zones. */
class ZoneBalanceTest {
    private final CoreFixture fixture = new CoreFixture(9);
    private final ServiceDriver driver = new ServiceDriver(fixture);
    private final TaskDefinitionKey web = fixture.definition("web", CoreFixture.SMALL);

    private WorkerId worker(String zone) {
        return worker(zone, Map.of());
    }

    private WorkerId worker(String zone, Map<String, String> more) {
        var attributes = new TreeMap<>(more);
        attributes.put("ecs.availability-zone", zone);
        return fixture.worker(8192, 8192, attributes);
    }

    private static Service.Builder spec(int maximum) {
        return Service.builder()
                .availabilityZoneRebalancing(AvailabilityZoneRebalancing.ENABLED)
                .deploymentConfiguration(DeploymentConfiguration.builder()
                        .maximumPercent(maximum)
                        .minimumHealthyPercent(100)
                        .build());
    }

    private String zone(Task task) {
        return fixture.machine(task.worker()).attributes().getOrDefault("ecs.availability-zone", "");
    }

    private Map<String, Long> zones() {
        return driver.wanted().stream().collect(Collectors.groupingBy(this::zone, TreeMap::new, Collectors.counting()));
    }

    private long imbalance() {
        Map<String, Long> zones = zones();
        return Math.abs(zones.getOrDefault("a", 0L) - zones.getOrDefault("b", 0L));
    }

    private List<String> events() {
        return fixture.service().events().reversed().stream()
                .map(Event::message)
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"6,200", "6,117", "5,150", "2,200", "9,200"})
    void aZoneThatReturnsGetsItsShareBackWithoutEverTooFewOrTooMany(int desired, int maximum) {
        worker("a");
        fixture.createService(spec(maximum).build(), web, desired);
        driver.converge();
        assertThat(zones()).isEqualTo(Map.of("a", (long) desired));
        worker("b");
        driver.resetBounds();
        driver.converge();
        assertThat(imbalance()).isLessThanOrEqualTo(1);
        assertThat(driver.wanted()).hasSize(desired);
        assertThat(driver.minHealthy()).isGreaterThanOrEqualTo(desired);
        assertThat(driver.maxAlive()).isLessThanOrEqualTo(fixture.service().maximum());
        assertThat(fixture.service().deployments()).hasSize(1);
        assertThat(driver.latestEvent()).contains("has reached a steady state");
    }

    @Test
    void theSearchForZonesStopsAtTheFirstMatchInEach() {
        for (int i = 0; i < 60; i++) {
            worker(List.of("a", "ab", "b").get(i % 3));
        }
        String cluster = fixture.machine(worker("a")).cluster();
        var visits = new AtomicInteger();
        assertThat(WorkerInZone.zones(fixture.state(), cluster, "EC2", _ -> visits.incrementAndGet() > 0))
                .containsExactly("a", "ab", "b");
        assertThat(visits).hasValue(3);
    }

    @Test
    void whatHappensIsToldInTheWordsOfEcs() {
        worker("a");
        fixture.createService(spec(200).build(), web, 2);
        driver.converge();
        worker("b");
        driver.converge();
        List<String> said = events();
        assertThat(said)
                .anyMatch(text -> text.equals("service (web) is not AZ balanced with 2 tasks in a, 0"
                        + " tasks in b. AZ Rebalancing in progress."))
                .anyMatch(text -> text.startsWith("service (web) has started 1 tasks in b to AZ"))
                .anyMatch(text -> text.startsWith("service (web) has stopped 1 running tasks in a"))
                .anyMatch(text -> text.equals("service (web) is AZ balanced with 1 tasks in a, 1 tasks" + " in b."));
    }

    @Test
    void threeZonesComeWithinOneTask() {
        worker("a");
        fixture.createService(spec(200).build(), web, 10);
        driver.converge();
        worker("b");
        worker("c");
        driver.converge();
        assertThat(zones().values()).allMatch(count -> count == 3 || count == 4);
    }

    @Test
    void aZoneThatIsLostAndComesBackIsUsedAgain() {
        worker("a");
        WorkerId gone = worker("b");
        fixture.createService(spec(200).build(), web, 4);
        driver.converge();
        assertThat(zones()).isEqualTo(Map.of("a", 2L, "b", 2L));
        fixture.apply(new InstanceCommand.DeregisterWorker(gone, true));
        driver.converge();
        assertThat(zones()).isEqualTo(Map.of("a", 4L));
        worker("b");
        driver.converge();
        assertThat(zones()).isEqualTo(Map.of("a", 2L, "b", 2L));
    }

    @Test
    void drainingAndComingBackIsBalancedToo() {
        worker("a");
        WorkerId b = worker("b");
        fixture.createService(spec(200).build(), web, 4);
        driver.converge();
        fixture.apply(new InstanceCommand.SetWorkerStatus(List.of(b), Worker.Status.DRAINING));
        driver.converge();
        assertThat(zones()).isEqualTo(Map.of("a", 4L));
        fixture.apply(new InstanceCommand.SetWorkerStatus(List.of(b), Worker.Status.ACTIVE));
        fixture.pass(Duration.ofSeconds(30));
        driver.converge();
        assertThat(zones()).isEqualTo(Map.of("a", 2L, "b", 2L));
    }

    @Test
    void withoutAskingNothingMoves() {
        worker("a");
        fixture.createService(web, 4, 100, 200);
        driver.converge();
        worker("b");
        driver.converge();
        assertThat(zones()).isEqualTo(Map.of("a", 4L));
    }

    @Test
    void protectedTasksStayAndTheOthersBalanceWhatTheyCan() {
        worker("a");
        fixture.createService(spec(200).build(), web, 4);
        driver.converge();
        List<Task> all = driver.wanted();
        fixture.apply(
                new TaskCommand.ProtectTasks(all.stream().map(Task::id).limit(2).toList(), 7_200_000));
        worker("b");
        driver.converge();
        assertThat(driver.wanted()).contains(fixture.task(all.getFirst().id()));
        assertThat(zones()).isEqualTo(Map.of("a", 2L, "b", 2L));
    }

    @Test
    void aZoneWithoutRoomIsComplainedOfOnce() {
        worker("a");
        var big = new Footprint(new Resources(1024, 128), List.of(), List.of());
        fixture.createService(spec(200).build(), fixture.definition("big", big), 4);
        driver.converge();
        fixture.worker(512, 8192, Map.of("ecs.availability-zone", "b"));
        driver.converge();
        assertThat(zones()).isEqualTo(Map.of("a", 4L));
        assertThat(events())
                .filteredOn(text -> text.contains("unable to place"))
                .hasSize(1);
    }

    @Test
    void scalingInDuringBalanceEndsEven() {
        worker("a");
        fixture.createService(spec(200).build(), web, 6);
        driver.converge();
        worker("b");
        fixture.pass(Duration.ofSeconds(10));
        driver.reconcile();
        driver.runAgents();
        fixture.updateService(web, 3, false);
        driver.converge();
        assertThat(driver.wanted()).hasSize(3);
        assertThat(imbalance()).isLessThanOrEqualTo(1);
    }

    @Test
    void tasksThatDoNotRunYetGoBeforeThoseThatDo() {
        worker("a");
        fixture.createService(spec(200).build(), web, 4);
        driver.converge();
        List<Task> serving = driver.wanted();
        worker("b");
        fixture.updateService(web, 7, false);
        driver.reconcile();
        assertThat(zones()).isEqualTo(Map.of("a", 4L, "b", 3L));
        fixture.updateService(web, 4, false);
        driver.reconcile();
        assertThat(driver.wanted()).isEqualTo(serving);
    }

    @Test
    void tasksOfEachProviderAreBalancedByThemselves() {
        for (String name : List.of("p", "q")) {
            fixture.apply(new ClusterCommand.CreateCapacityProvider(
                    CapacityProvider.builder().name(name).build()));
        }
        fixture.apply(new ClusterCommand.SetClusterCapacity(CoreFixture.CLUSTER, List.of("p", "q"), List.of()));
        worker("a", Map.of("gantry.capacity-provider", "p"));
        worker("b", Map.of("gantry.capacity-provider", "q"));
        fixture.createService(
                spec(200)
                        .capacityProviderStrategy(
                                CapacityProviderStrategyItem.builder()
                                        .capacityProvider("p")
                                        .weight(1)
                                        .build(),
                                CapacityProviderStrategyItem.builder()
                                        .capacityProvider("q")
                                        .weight(4)
                                        .build())
                        .build(),
                web,
                5);
        driver.converge();
        assertThat(zones()).as("nowhere else to go").isEqualTo(Map.of("a", 1L, "b", 4L));
        worker("a", Map.of("gantry.capacity-provider", "q"));
        driver.converge();
        assertThat(zones()).isEqualTo(Map.of("a", 3L, "b", 2L));
    }
}
