package io.gantry.control.services.ecs.core.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.check.Check;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.rollout.EarlySuccess;
import io.gantry.control.services.ecs.core.state.Deployment.Rollout;
import io.gantry.control.services.ecs.core.state.ServiceDeployment;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.ecs.model.DeploymentConfiguration;

/** Tests rolling deployments that succeed before all of their tasks run. */
class EarlySuccessTest {
    private final CoreFixture fixture = new CoreFixture(5);
    private final TaskDefinitionKey web = fixture.definition("web", CoreFixture.SMALL);
    private final ServiceDriver driver = new ServiceDriver(fixture);

    private static DeploymentConfiguration criteria(int percent, String cleanup) {
        return DeploymentConfiguration.builder()
                .minimumHealthyPercent(50)
                .maximumPercent(200)
                .earlySuccessCriteria(
                        e -> e.enable(true).healthyPercent(percent).sourceServiceRevisionCleanup(cleanup))
                .build();
    }

    private void create(DeploymentConfiguration configuration, int desired) {
        fixture.createService(web, desired, spec -> spec.deploymentConfiguration(configuration), CoreFixture.WEB);
    }

    /** One look after the other, until the service deployment is over. */
    private void untilOver() {
        for (int i = 0; i < 100 && !fixture.latestDeployment().status().over(); i++) {
            driver.reconcile();
            driver.runAgents();
            fixture.pass(Duration.ofSeconds(5));
        }
    }

    private long running(long revision) {
        return fixture.state()
                .aliveOf(CoreFixture.WEB)
                .filter(task -> task.deployment() == revision)
                .filter(task -> task.last() == Task.Status.RUNNING)
                .count();
    }

    @ParameterizedTest
    @CsvSource({"2,50,1", "3,50,2", "10,80,8", "100,90,90", "10,100,10", "10,0,1", "0,50,0"})
    void theShareIsRoundedUpAndAtLeastOneTask(int desired, int percent, int needed) {
        EarlySuccess early = EarlySuccess.of(criteria(percent, "BLOCKING"), desired);
        assertThat(early).isEqualTo(new EarlySuccess(needed, true));
    }

    @Test
    void onlyRollingDeploymentsSucceedEarly() {
        var blueGreen =
                criteria(80, "BLOCKING").toBuilder().strategy("BLUE_GREEN").build();
        assertThat(EarlySuccess.of(blueGreen, 10)).isNull();
        var off = DeploymentConfiguration.builder().earlySuccessCriteria(e -> e.enable(false));
        assertThat(EarlySuccess.of(off.build(), 10)).isNull();
        assertThat(EarlySuccess.of(DeploymentConfiguration.builder().build(), 10))
                .isNull();
    }

    @Test
    void aDeploymentForWhichThereIsNotRoomEnoughSucceedsWithWhatThereIs() {
        fixture.worker(256 * 8, 8192, Map.of());
        create(criteria(80, "BLOCKING"), 10);
        untilOver();
        ServiceDeployment row = fixture.latestDeployment();
        assertThat(row.status()).isEqualTo(ServiceDeployment.Status.SUCCESSFUL);
        assertThat(fixture.service().primary().rollout()).isEqualTo(Rollout.COMPLETED);
        assertThat(fixture.service().primary().running()).isEqualTo(8);
        assertThat(fixture.service().steady()).isFalse();
        fixture.worker(4096, 4096, Map.of());
        driver.converge();
        assertThat(fixture.service().primary().running()).isEqualTo(10);
        assertThat(fixture.service().steady()).isTrue();
        assertThat(row.tallies().getFirst().tasks().running()).as("as it ended").isEqualTo(8);
    }

    @Test
    void healthTakesItsTimeAsEver() {
        fixture.worker(4096, 4096, Map.of());
        create(criteria(50, "DEFERRED"), 4);
        driver.reconcile();
        driver.runAgents();
        fixture.pass(Duration.ofSeconds(30));
        assertThat(fixture.latestDeployment().status().over()).isFalse();
        fixture.pass(Duration.ofSeconds(11));
        assertThat(fixture.latestDeployment().status()).isEqualTo(ServiceDeployment.Status.SUCCESSFUL);
    }

    /** A task of the earlier revision that must not stop. */
    private Task guarded() {
        fixture.worker(8192, 8192, Map.of());
        driver.converge();
        Task guarded = driver.wanted().getFirst();
        fixture.apply(new TaskCommand.ProtectTasks(List.of(guarded.id()), 1_800_000));
        fixture.updateService(web, 4, true);
        return guarded;
    }

    @Test
    void deferredCleanUpDoesNotHoldUpTheDeployment() {
        create(criteria(100, "DEFERRED"), 4);
        Task guarded = guarded();
        untilOver();
        assertThat(fixture.latestDeployment().status()).isEqualTo(ServiceDeployment.Status.SUCCESSFUL);
        assertThat(fixture.service().deployments()).hasSize(2);
        assertThat(fixture.task(guarded.id()).wanted()).isTrue();
        fixture.pass(Duration.ofMinutes(31));
        driver.converge();
        assertThat(fixture.task(guarded.id()).alive()).isFalse();
        assertThat(fixture.service().deployments()).hasSize(1);
        assertThat(fixture.service().steady()).isTrue();
    }

    @Test
    void blockingCleanUpDoes() {
        create(criteria(100, "BLOCKING"), 4);
        Task guarded = guarded();
        untilOver();
        assertThat(fixture.latestDeployment().status()).isEqualTo(ServiceDeployment.Status.IN_PROGRESS);
        fixture.pass(Duration.ofMinutes(31));
        untilOver();
        assertThat(fixture.task(guarded.id()).alive()).isFalse();
        assertThat(fixture.latestDeployment().status()).isEqualTo(ServiceDeployment.Status.SUCCESSFUL);
    }

    @Test
    void theBakeTimeComesFirst() {
        fixture.worker(256 * 2, 8192, Map.of());
        create(criteria(50, "DEFERRED").toBuilder().bakeTimeInMinutes(5).build(), 4);
        driver.reconcile();
        driver.runAgents();
        fixture.pass(Duration.ofSeconds(41));
        assertThat(fixture.latestDeployment().times().baking())
                .isEqualTo(fixture.state().nowMillis());
        fixture.pass(Duration.ofMinutes(4));
        assertThat(fixture.latestDeployment().status().over()).isFalse();
        fixture.pass(Duration.ofMinutes(1));
        assertThat(fixture.latestDeployment().status()).isEqualTo(ServiceDeployment.Status.SUCCESSFUL);
    }

    @Test
    void theCircuitBreakerWatchesUntilThenAndNoLonger() {
        var watched = criteria(50, "DEFERRED").toBuilder()
                .deploymentCircuitBreaker(b -> b.enable(true).rollback(true))
                .build();
        fixture.worker(256 * 2, 8192, Map.of());
        create(watched, 4);
        untilOver();
        driver.breakDefinition(web);
        fixture.worker(8192, 8192, Map.of());
        for (int i = 0; i < 30; i++) {
            driver.reconcile();
            driver.runAgents();
            fixture.pass(Duration.ofSeconds(60));
        }
        assertThat(fixture.service().primary().rollout()).isEqualTo(Rollout.COMPLETED);
        assertThat(running(fixture.service().primary().number())).isEqualTo(2);
        assertThat(Check.present(fixture.latestDeployment(), 0).status())
                .isEqualTo(ServiceDeployment.Status.SUCCESSFUL);
    }
}
