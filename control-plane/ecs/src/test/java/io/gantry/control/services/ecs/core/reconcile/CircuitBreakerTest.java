package io.gantry.control.services.ecs.core.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.StateInvariants;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand.ContainerSeen;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.Deployment.Rollout;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceDeployment;
import io.gantry.control.services.ecs.core.state.ServiceDeployment.Status;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Health;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.HealthCheck;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;

class CircuitBreakerTest {
    private final CoreFixture fixture = new CoreFixture(11);
    private final ServiceDriver driver = new ServiceDriver(fixture);
    private final TaskDefinitionKey good = fixture.definition("web", CoreFixture.SMALL);

    @BeforeEach
    void machine() {
        fixture.worker(2_000 * 256, 2_000 * 128, Map.of());
    }

    private void create(TaskDefinitionKey definition, int desired, boolean rollback) {
        fixture.createService(
                definition,
                desired,
                d -> d.deploymentCircuitBreaker(b -> b.enable(true).rollback(rollback)));
    }

    private long update(TaskDefinitionKey definition) {
        fixture.updateService(definition, fixture.service().desiredCount(), true);
        return fixture.service().primary().number();
    }

    private TaskDefinitionKey bad() {
        TaskDefinitionKey bad = fixture.definition("web", CoreFixture.SMALL);
        driver.breakDefinition(bad);
        return bad;
    }

    private List<String> said() {
        return fixture.service().events().stream().map(Service.Event::message).toList();
    }

    private long failedTasks(TaskDefinitionKey definition) {
        return fixture.state()
                .tasksOf(CoreFixture.WEB)
                .filter(task -> task.taskDefinition().equals(definition))
                .filter(task -> "TaskFailedToStart".equals(task.stopCode()))
                .count();
    }

    /** Tasks start and fail one after the other. */
    private void failOneByOne(TaskDefinitionKey bad) {
        for (int i = 0;
                i < 3_000 && fixture.service().primary().taskDefinition().equals(bad);
                i++) {
            Task next = nextOf(bad);
            if (next == null) {
                driver.reconcile();
                next = nextOf(bad);
            }
            if (next != null) {
                fixture.observe(next.id(), Task.Status.STOPPED, null);
            }
            fixture.pass(Duration.ofSeconds(next == null ? 60 : 1));
            if (fixture.service().primary().stalled()) {
                return;
            }
        }
    }

    private @Nullable Task nextOf(TaskDefinitionKey definition) {
        return fixture.state()
                .aliveOf(CoreFixture.WEB)
                .filter(task -> task.taskDefinition().equals(definition) && task.wanted())
                .findFirst()
                .orElse(null);
    }

    @ParameterizedTest
    @CsvSource({"1,3", "5,3", "6,3", "7,4", "100,50", "1000,200"})
    void itFailsAtHalfOfTheDesiredCountBetween3And200AndGoesBack(int desired, int threshold) {
        create(good, desired, true);
        driver.converge();
        long first = fixture.service().primary().number();
        TaskDefinitionKey bad = bad();
        long second = update(bad);
        failOneByOne(bad);

        assertThat(failedTasks(bad)).isEqualTo(threshold);
        Deployment back = fixture.service().primary();
        assertThat(back.number()).isEqualTo(first);
        ServiceDeployment row = fixture.deploymentOf(second);
        if (fixture.service().deployments().size() > 1) {
            assertThat(back.rollout()).isEqualTo(Rollout.IN_PROGRESS);
            assertThat(back.rolloutReason())
                    .isEqualTo("ECS deployment circuit breaker: rolling back to deploymentId ecs-svc/" + first + ".");
            assertThat(row.status()).isEqualTo(Status.ROLLBACK_IN_PROGRESS);
        }
        assertThat(row.trial()).isEqualTo(new ServiceDeployment.Trial(threshold, threshold, true));
        assertThat(said())
                .contains(
                        "(service web) (deployment ecs-svc/" + second + ") deployment failed: tasks failed to start.",
                        "(service web) rolling back to deployment ecs-svc/" + first + ".");
        driver.converge();
        assertThat(fixture.deploymentOf(second).status()).isEqualTo(Status.ROLLBACK_SUCCESSFUL);
        assertThat(fixture.service().deployments()).hasSize(1);
        assertThat(fixture.service().primary().rollout()).isEqualTo(Rollout.COMPLETED);
        assertThat(fixture.service().primary().running()).isEqualTo(desired);
        assertThat(fixture.service().spec().taskDefinition()).isEqualTo(good.toString());
        assertThat(fixture.state().releases().revisionsOf(CoreFixture.WEB)).hasSize(2);
    }

    @Test
    void theServiceServesAllTheTime() {
        create(good, 4, true);
        driver.converge();
        driver.resetBounds();
        update(bad());
        driver.converge();
        assertThat(driver.minHealthy()).isEqualTo(4);
        assertThat(driver.maxAlive()).isLessThanOrEqualTo(8);
    }

    @Test
    void withoutACompletedDeploymentItStallsAndStartsNothingMore() {
        TaskDefinitionKey bad = bad();
        create(bad, 2, true);
        driver.converge();
        Deployment stalled = fixture.service().primary();
        assertThat(stalled.rollout()).isEqualTo(Rollout.FAILED);
        assertThat(stalled.rolloutReason()).isEqualTo("ECS deployment circuit breaker: tasks failed to start.");
        assertThat(fixture.latestDeployment().status()).isEqualTo(Status.STOPPED);
        long failed = failedTasks(bad);
        fixture.pass(Duration.ofHours(2));
        driver.converge();
        assertThat(failedTasks(bad)).isLessThanOrEqualTo(failed);
        assertThat(fixture.state().aliveOf(CoreFixture.WEB)).isEmpty();

        update(good);
        driver.converge();
        assertThat(fixture.service().primary().rollout()).isEqualTo(Rollout.COMPLETED);
    }

    @Test
    void withoutRollbackTheOldTasksStayAndNothingIsReplaced() {
        create(good, 3, false);
        driver.converge();
        update(bad());
        driver.converge();
        Service service = fixture.service();
        assertThat(service.primary().rollout()).isEqualTo(Rollout.FAILED);
        assertThat(service.deployments()).hasSize(2);
        assertThat(service.deployments().getLast().running()).isEqualTo(3);
        assertThat(fixture.latestDeployment().reason())
                .isEqualTo("Service deployment stopped because the circuit breaker threshold was" + " exceeded.");
        fixture.updateService(service.primary().taskDefinition(), 1, false);
        driver.converge();
        assertThat(driver.wanted()).as("scaling in still works").hasSize(1);
    }

    @Test
    void aRollbackThatFailsAsWellIsTheEnd() {
        create(good, 2, true);
        driver.converge();
        long first = fixture.service().primary().number();
        TaskDefinitionKey bad = bad();
        long second = update(bad);
        driver.breakDefinition(good);
        driver.wanted().forEach(task -> fixture.observe(task.id(), Task.Status.STOPPED, 1));
        driver.converge();
        assertThat(fixture.service().primary().number()).isEqualTo(first);
        assertThat(fixture.service().primary().rollout()).isEqualTo(Rollout.FAILED);
        assertThat(fixture.deploymentOf(second).status()).isEqualTo(Status.ROLLBACK_FAILED);
        assertThat(fixture.service().ongoing()).isNull();
    }

    @Test
    void itGoesBackToTheLastCompletedDeploymentPastThoseThatWereNot() {
        create(good, 2, true);
        driver.converge();
        long first = fixture.service().primary().number();
        long second = update(fixture.definition("web", CoreFixture.SMALL));
        driver.reconcile();
        long third = update(bad());
        assertThat(fixture.deploymentOf(second).status()).isEqualTo(Status.STOPPED);
        assertThat(fixture.deploymentOf(second).reason()).contains("Superseded");
        assertThat(fixture.deploymentOf(third).sources()).contains(first, second);
        driver.converge();
        assertThat(fixture.service().primary().number()).isEqualTo(first);
        assertThat(fixture.deploymentOf(third).status()).isEqualTo(Status.ROLLBACK_SUCCESSFUL);
    }

    @Test
    void oneTaskThatRunsForgivesThoseThatDidNot() {
        create(good, 4, true);
        driver.converge();
        TaskDefinitionKey flaky = fixture.definition("web", CoreFixture.SMALL);
        update(flaky);
        driver.reconcile();
        List<Task> tasks = driver.wanted().stream()
                .filter(task -> task.taskDefinition().equals(flaky))
                .toList();
        fixture.observe(tasks.get(0).id(), Task.Status.STOPPED, null);
        fixture.observe(tasks.get(1).id(), Task.Status.STOPPED, null);
        assertThat(fixture.service().primary().failed()).isEqualTo(2);
        fixture.observe(tasks.get(2).id(), Task.Status.RUNNING, null);
        assertThat(fixture.service().primary().failed()).isZero();
        fixture.observe(tasks.get(3).id(), Task.Status.STOPPED, null);
        assertThat(fixture.service().primary().failed()).as("another one runs").isZero();
        driver.converge();
        assertThat(fixture.service().primary().taskDefinition()).isEqualTo(flaky);
        assertThat(fixture.service().primary().rollout()).isEqualTo(Rollout.COMPLETED);
    }

    private TaskDefinitionKey checked() {
        var container = ContainerDefinition.builder()
                .name("main")
                .image("busybox")
                .essential(true)
                .healthCheck(HealthCheck.builder().command("CMD", "true").build())
                .build();
        return fixture.definition(
                TaskDefinition.builder()
                        .family("checked")
                        .containerDefinitions(container)
                        .build(),
                CoreFixture.SMALL);
    }

    private void reportHealth(Health health) {
        driver.wanted().stream()
                .filter(task -> task.last() == Task.Status.RUNNING)
                .filter(task -> task.containers().getFirst().health() == Health.UNKNOWN)
                .forEach(task -> fixture.report(
                        task.id(),
                        Task.Status.RUNNING,
                        null,
                        new ContainerSeen("main", null, null, null, null, null, null, health)));
    }

    @Test
    void tasksThatRunAndFailTheirHealthChecksCountToo() {
        create(good, 2, true);
        driver.converge();
        long first = fixture.service().primary().number();
        long second = update(checked());
        for (int i = 0; i < 40 && fixture.service().primary().number() == second; i++) {
            driver.reconcile();
            driver.runAgents();
            reportHealth(Health.UNHEALTHY);
            fixture.pass(Duration.ofSeconds(10));
            StateInvariants.check(fixture.state());
        }
        assertThat(fixture.service().primary().number()).isEqualTo(first);
        assertThat(fixture.deploymentOf(second).trial()).isEqualTo(new ServiceDeployment.Trial(3, 3, true));
    }

    @Test
    void duringTheGracePeriodFailedHealthChecksCountForNothing() {
        fixture.createService(
                checked(),
                1,
                spec -> spec.healthCheckGracePeriodSeconds(120)
                        .deploymentConfiguration(d -> d.deploymentCircuitBreaker(b -> b.enable(true))),
                CoreFixture.WEB);
        driver.reconcile();
        driver.runAgents();
        reportHealth(Health.UNHEALTHY);
        fixture.pass(Duration.ofSeconds(100));
        driver.reconcile();
        assertThat(fixture.state().tasksOf(CoreFixture.WEB)).singleElement().matches(Task::wanted);
        fixture.pass(Duration.ofSeconds(21));
        assertThat(driver.reconcile()).isTrue();
        driver.runAgents();
        assertThat(fixture.state().tasksOf(CoreFixture.WEB)).hasSize(2);
    }

    @Test
    void aDeploymentIsStoppedAndTheServiceGoesBack() {
        create(good, 2, false);
        driver.converge();
        long first = fixture.service().primary().number();
        long second = update(fixture.definition("web", CoreFixture.SMALL));
        ServiceDeployment row = fixture.deploymentOf(second);
        assertThat(row.status()).isEqualTo(Status.PENDING);
        driver.reconcile();
        assertThat(fixture.deploymentOf(second).status()).isEqualTo(Status.IN_PROGRESS);

        assertThat(fixture.apply(new ServiceCommand.StopServiceDeployment(row.key(), true)))
                .isEqualTo(new Reply.Done());
        assertThat(fixture.deploymentOf(second).status()).isEqualTo(Status.ROLLBACK_REQUESTED);
        assertThat(fixture.apply(new ServiceCommand.StopServiceDeployment(row.key(), true)))
                .isInstanceOfSatisfying(
                        Reply.Refused.class,
                        refused -> assertThat(refused.cause()).isEqualTo(Reply.Cause.CONFLICT));
        fixture.pass(Duration.ofMillis(100));
        assertThat(fixture.deploymentOf(second).status()).isEqualTo(Status.ROLLBACK_IN_PROGRESS);
        driver.converge();
        assertThat(fixture.deploymentOf(second).status()).isEqualTo(Status.ROLLBACK_SUCCESSFUL);
        assertThat(fixture.service().primary().number()).isEqualTo(first);
        assertThat(fixture.service().primary().running()).isEqualTo(2);
    }

    @Test
    void anAbortedDeploymentStaysAsItIs() {
        create(good, 3, true);
        driver.converge();
        long second = update(fixture.definition("web", CoreFixture.SMALL));
        driver.reconcile();
        fixture.apply(new ServiceCommand.StopServiceDeployment(
                fixture.deploymentOf(second).key(), false));
        assertThat(fixture.deploymentOf(second).status()).isEqualTo(Status.STOP_REQUESTED);
        driver.converge();
        assertThat(fixture.deploymentOf(second).status()).isEqualTo(Status.STOPPED);
        assertThat(fixture.service().primary().number()).isEqualTo(second);
        assertThat(fixture.service().primary().rollout()).isEqualTo(Rollout.FAILED);
        assertThat(driver.wanted()).hasSize(3);
    }

    @Test
    void serviceDeploymentsAreKeptFor90DaysAndRevisionsAsLongAsTheService() {
        create(good, 1, true);
        driver.converge();
        update(fixture.definition("web", CoreFixture.SMALL));
        driver.converge();
        fixture.apply(new ServiceCommand.DeleteService(CoreFixture.WEB, true));
        driver.runAgents();
        fixture.pass(Duration.ofHours(2));
        assertThat(fixture.state().services().get(CoreFixture.WEB)).isNull();
        assertThat(fixture.state().releases().revisionsOf(CoreFixture.WEB)).isEmpty();
        assertThat(fixture.state().releases().deploymentsOf(CoreFixture.WEB)).hasSize(2);
        fixture.pass(Duration.ofDays(91));
        assertThat(fixture.state().releases().deploymentsOf(CoreFixture.WEB)).isEmpty();
    }

    @Test
    void bakeTimeKeepsARollingDeploymentInProgress() {
        fixture.createService(good, 1, d -> d.bakeTimeInMinutes(30));
        driver.converge();
        assertThat(fixture.service().primary().rollout()).isEqualTo(Rollout.IN_PROGRESS);
        fixture.pass(Duration.ofMinutes(31));
        assertThat(fixture.service().primary().rollout()).isEqualTo(Rollout.COMPLETED);
        assertThat(fixture.latestDeployment().status()).isEqualTo(Status.SUCCESSFUL);
    }
}
