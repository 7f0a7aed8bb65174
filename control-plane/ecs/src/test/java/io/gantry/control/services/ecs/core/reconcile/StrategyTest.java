package io.gantry.control.services.ecs.core.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.check.Check;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.capacity.Capacity;
import io.gantry.control.services.ecs.core.capacity.Split;
import io.gantry.control.services.ecs.core.command.ClusterCommand;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.command.ServiceCommand.CommitPlan;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.ecs.model.CapacityProvider;
import software.amazon.awssdk.services.ecs.model.CapacityProviderStrategyItem;
import software.amazon.awssdk.services.ecs.model.Service;

/** Tests services whose tasks are split among capacity providers. */
class StrategyTest {
    private CoreFixture fixture = new CoreFixture(1);
    private ServiceDriver driver = new ServiceDriver(fixture);

    @BeforeEach
    void begin() {
        begin(1);
    }

    private void begin(long seed) {
        fixture = new CoreFixture(seed);
        driver = new ServiceDriver(fixture);
        for (String name : List.of("a", "b", "c")) {
            fixture.apply(new ClusterCommand.CreateCapacityProvider(
                    CapacityProvider.builder().name(name).build()));
        }
        fixture.apply(new ClusterCommand.SetClusterCapacity(CoreFixture.CLUSTER, List.of("a", "b", "c"), List.of()));
    }

    private WorkerId worker(String provider, int cpuUnits) {
        return fixture.worker(cpuUnits, 65_536, Map.of("gantry.capacity-provider", provider));
    }

    private static CapacityProviderStrategyItem item(String provider, int base, int weight) {
        return CapacityProviderStrategyItem.builder()
                .capacityProvider(provider)
                .base(base)
                .weight(weight)
                .build();
    }

    private static Service spec(CapacityProviderStrategyItem... items) {
        return Service.builder().capacityProviderStrategy(items).build();
    }

    private TaskDefinitionKey definition() {
        return fixture.definition("web", CoreFixture.SMALL);
    }

    private TaskDefinitionKey same() {
        return fixture.service().primary().taskDefinition();
    }

    /** Tasks that should run, by provider. */
    private Map<String, Long> shares() {
        return driver.wanted().stream()
                .collect(Collectors.groupingBy(
                        task -> String.valueOf(task.provision().provider()), TreeMap::new, Collectors.counting()));
    }

    @Test
    void oneToFourOverFive() {
        worker("a", 4096);
        worker("b", 4096);
        fixture.createService(spec(item("a", 0, 1), item("b", 0, 4)), definition(), 5);
        driver.converge();
        assertThat(shares()).isEqualTo(Map.of("a", 1L, "b", 4L));
        assertThat(driver.wanted())
                .allMatch(task -> Objects.equals(
                        task.provision().provider(), Capacity.providerOf(fixture.machine(task.worker()))));
    }

    @Test
    void scalingOutAndInKeepsBaseAndRatio() {
        worker("a", 16_384);
        worker("b", 16_384);
        fixture.createService(spec(item("a", 2, 1), item("b", 0, 3)), definition(), 2);
        driver.converge();
        assertThat(shares()).isEqualTo(Map.of("a", 2L));
        fixture.updateService(same(), 10, false);
        driver.converge();
        assertThat(shares()).isEqualTo(Map.of("a", 4L, "b", 6L));
        fixture.updateService(same(), 6, false);
        driver.converge();
        assertThat(shares()).isEqualTo(Map.of("a", 3L, "b", 3L));
        fixture.updateService(same(), 1, false);
        driver.converge();
        assertThat(shares()).isEqualTo(Map.of("a", 1L));
    }

    @Test
    void whatRunsIsNotGivenUpForWhatDoesNotRunYet() {
        worker("a", 16_384);
        worker("b", 16_384);
        fixture.createService(spec(item("a", 1, 0), item("b", 0, 1)), definition(), 3);
        driver.reconcile();
        driver.wanted().stream()
                .filter(task -> "b".equals(task.provision().provider()))
                .forEach(task -> fixture.observe(task.id(), Status.RUNNING, null));
        fixture.updateService(same(), 1, false);
        driver.reconcile();
        assertThat(shares()).isEqualTo(Map.of("a", 1L, "b", 1L));
        driver.converge();
        assertThat(shares()).isEqualTo(Map.of("a", 1L));
    }

    @Test
    void aNewDeploymentHasTheRatioByItself() {
        worker("a", 16_384);
        worker("b", 16_384);
        fixture.createService(spec(item("a", 1, 0), item("b", 0, 1)), definition(), 4);
        driver.converge();
        fixture.updateService(definition(), 4, true);
        driver.converge();
        assertThat(shares()).isEqualTo(Map.of("a", 1L, "b", 3L));
    }

    @Test
    void whatFindsNoRoomWaitsForItsProvider() {
        worker("a", 256);
        worker("b", 4096);
        fixture.createService(spec(item("a", 0, 1), item("b", 0, 1)), definition(), 6);
        driver.converge();
        assertThat(shares()).isEqualTo(Map.of("a", 1L, "b", 3L));
        assertThat(driver.latestEvent()).contains("insufficient CPU");
        worker("a", 4096);
        driver.converge();
        assertThat(shares()).isEqualTo(Map.of("a", 3L, "b", 3L));
    }

    @Test
    void aProviderWithoutMachinesIsNamedInTheEvents() {
        worker("b", 4096);
        fixture.createService(spec(item("a", 0, 1), item("b", 0, 1)), definition(), 2);
        driver.converge();
        assertThat(driver.latestEvent()).contains("No Container Instances were found in your capacity provider.");
    }

    @Test
    void anotherStrategyCountsForNewTasksOnly() {
        worker("a", 4096);
        worker("b", 4096);
        fixture.createService(spec(item("a", 0, 1)), definition(), 3);
        driver.converge();
        var service = fixture.service();
        fixture.apply(new ServiceCommand.UpdateService(
                CoreFixture.WEB, service.version(), spec(item("b", 0, 1)), 3, same(), 0));
        driver.converge();
        assertThat(shares()).isEqualTo(Map.of("a", 3L));
        fixture.updateService(same(), 5, false);
        driver.converge();
        assertThat(shares()).isEqualTo(Map.of("a", 3L, "b", 2L));
        fixture.updateService(same(), 2, false);
        driver.converge();
        assertThat(shares()).isEqualTo(Map.of("b", 2L));
    }

    @Test
    void apartFromItsShareNobodyGetsATask() {
        worker("a", 4096);
        worker("b", 4096);
        fixture.createService(spec(item("a", 0, 1), item("b", 0, 1)), definition(), 2);
        CommitPlan plan =
                Check.present(Reconciler.next(fixture.state(), fixture.service(), fixture.ids, fixture.random), "plan");
        var first = plan.starts().getFirst();
        var forged = new CommitPlan(
                plan.service(),
                plan.basedOn(),
                plan.launch(),
                List.of(
                        first,
                        new TaskCommand.Start(
                                fixture.ids.task(), first.worker(), first.containers(), first.provision())),
                List.of(),
                null);
        Reply reply = fixture.apply(forged);
        assertThat(((EcsReply.Started) reply).started()).containsExactly(first.task());
    }

    @Test
    void providersInUseStayWithTheCluster() {
        worker("a", 4096);
        fixture.createService(spec(item("a", 0, 1)), definition(), 1);
        Reply reply =
                fixture.apply(new ClusterCommand.SetClusterCapacity(CoreFixture.CLUSTER, List.of("b"), List.of()));
        assertThat(reply).isInstanceOf(Reply.Refused.class);
        assertThat(((Reply.Refused) reply).cause()).isEqualTo(Reply.Cause.RESOURCE_IN_USE);
        assertThat(fixture.apply(new ClusterCommand.SetClusterCapacity(CoreFixture.CLUSTER, List.of("a"), List.of())))
                .isInstanceOf(Reply.Done.class);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void howeverOftenItScalesTheSharesAreExact(long seed) {
        begin(seed);
        for (String name : List.of("a", "b", "c")) {
            worker(name, 65_536);
        }
        CapacityProviderStrategyItem[] items = {
            item("a", fixture.random.nextInt(4), fixture.random.nextInt(3)),
            item("b", 0, 1 + fixture.random.nextInt(4)),
            item("c", 0, fixture.random.nextInt(4))
        };
        fixture.createService(spec(items), definition(), fixture.random.nextInt(12));
        for (int i = 0; i < 8; i++) {
            driver.converge();
            int desired = fixture.service().desiredCount();
            Map<String, Long> expected = new TreeMap<>();
            Split.beginning(List.of(items), List.of())
                    .next(desired)
                    .forEach((provider, tasks) -> expected.put(provider, (long) tasks));
            assertThat(shares()).as("of %d", desired).isEqualTo(expected);
            fixture.updateService(
                    fixture.random.nextInt(4) == 0 ? definition() : same(),
                    fixture.random.nextInt(12),
                    fixture.random.nextInt(4) == 0);
        }
    }
}
