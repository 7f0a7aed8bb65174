package io.gantry.control.services.ecs.core.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.check.Check;
import io.gantry.common.model.Resources;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.state.Deployment.Rollout;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Health;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RollingUpdateTest {
    private final CoreFixture fixture = new CoreFixture(7);
    private TaskDefinitionKey first = fixture.definition("web", CoreFixture.SMALL);
    private final ServiceDriver driver = new ServiceDriver(fixture);

    @BeforeEach
    void machines() {
        for (int i = 0; i < 4; i++) {
            fixture.worker(4096, 4096, Map.of("ecs.availability-zone", "z" + i % 2));
        }
    }

    @Test
    void aNewServiceReachesItsCountSpreadEvenlyAndSaysSo() {
        fixture.createService(first, 8, 100, 200);
        driver.converge();
        Service service = fixture.service();
        assertThat(service.primary().running()).isEqualTo(8);
        assertThat(service.primary().rollout()).isEqualTo(Rollout.COMPLETED);
        assertThat(service.events().getFirst().message()).isEqualTo("(service web) has reached a steady state.");
        assertThat(service.events().getLast().message()).startsWith("(service web) has started 8 tasks: (task ");
        fixture.state()
                .workers()
                .forEach((id, worker) -> assertThat(worker.running()).isEqualTo(2));
    }

    @ParameterizedTest
    @CsvSource({"4,100,200", "4,50,100", "1,100,200", "3,100,150", "4,75,125", "5,0,100"})
    void anUpdateKeepsBetweenMinimumAndMaximum(int desired, int min, int max) {
        fixture.createService(first, desired, min, max);
        driver.converge();
        TaskDefinitionKey second = fixture.definition("web", CoreFixture.SMALL);
        driver.resetBounds();
        fixture.updateService(second, desired, true);
        driver.converge();
        Service service = fixture.service();
        assertThat(service.deployments()).hasSize(1);
        assertThat(service.primary().taskDefinition()).isEqualTo(second);
        assertThat(service.primary().running()).isEqualTo(desired);
        assertThat(service.primary().rollout()).isEqualTo(Rollout.COMPLETED);
        assertThat(driver.minHealthy()).isGreaterThanOrEqualTo(service.minimumHealthy());
        assertThat(driver.maxAlive()).isLessThanOrEqualTo(service.maximum());
    }

    @Test
    void aRollOutThatItsPercentagesForbidComplainsAndLeavesEverythingRunning() {
        fixture.createService(first, 2, 100, 100);
        driver.converge();
        fixture.updateService(fixture.definition("web", CoreFixture.SMALL), 2, true);
        driver.converge();
        assertThat(fixture.service().deployments()).hasSize(2);
        assertThat(fixture.service().events().getFirst().message())
                .contains("because of the service deployment configuration");
    }

    @Test
    void scalingDoesNotStartADeployment() {
        fixture.createService(first, 2, 100, 200);
        driver.converge();
        fixture.updateService(first, 5, false);
        driver.converge();
        assertThat(fixture.service().primary().running()).isEqualTo(5);
        fixture.updateService(first, 1, false);
        driver.converge();
        assertThat(fixture.service().primary().running()).isEqualTo(1);
        assertThat(fixture.service().deployments()).hasSize(1);
    }

    @Test
    void anUpdateThatChangesNothingIsNoNewsInTheDiary() {
        fixture.createService(first, 2, 100, 200);
        driver.converge();
        int events = fixture.service().events().size();
        fixture.updateService(first, 2, false);
        driver.converge();
        assertThat(fixture.service().events()).hasSize(events);
    }

    @Test
    void aTaskThatStopsIsReplaced() {
        fixture.createService(first, 2, 100, 200);
        driver.converge();
        Task victim = fixture.state().tasksOf(CoreFixture.WEB).findFirst().orElseThrow();
        fixture.observe(victim.id(), Status.STOPPED, 1);
        driver.converge();
        assertThat(fixture.service().primary().running()).isEqualTo(2);
        assertThat(fixture.task(victim.id()).last()).isEqualTo(Status.STOPPED);
    }

    @ParameterizedTest
    @CsvSource({"1,100,200", "2,100,200", "2,50,100", "4,100,125"})
    void anUnhealthyTaskIsReplacedOnceAndItsReplacementIsLeftInPeace(int desired, int min, int max) {
        first = fixture.definition("checked", CoreFixture.SMALL);
        fixture.createService(first, desired, min, max);
        driver.converge();
        Task victim = fixture.state().tasksOf(CoreFixture.WEB).findFirst().orElseThrow();
        fixture.state().tasksOf(CoreFixture.WEB).toList().forEach(task -> reportHealth(task, Health.HEALTHY));
        long before = fixture.state().tasksOf(CoreFixture.WEB).count();
        reportHealth(victim, Health.UNHEALTHY);

        for (int round = 0; round < 20; round++) {
            driver.converge();
            fixture.state()
                    .tasksOf(CoreFixture.WEB)
                    .filter(task -> task.last() == Status.RUNNING && !task.id().equals(victim.id()))
                    .toList()
                    .forEach(task -> reportHealth(task, Health.HEALTHY));
        }
        assertThat(fixture.state().tasksOf(CoreFixture.WEB).count()).isEqualTo(before + 1);
        assertThat(fixture.service().primary().running()).isEqualTo(desired);
        assertThat(fixture.task(victim.id()).stoppedReason()).isEqualTo("Task failed container health checks");
        assertThat(fixture.service().events())
                .anyMatch(event -> event.message()
                        .equals("(service web) (task " + victim.id() + ") failed container health checks."));
    }

    @Test
    void tasksThatAreNeverHealthyAreReplacedOneByOne() {
        fixture.createService(first, 1, 100, 200);
        for (int round = 0; round < 10; round++) {
            driver.converge();
            fixture.state()
                    .tasksOf(CoreFixture.WEB)
                    .filter(task -> task.last() == Status.RUNNING)
                    .toList()
                    .forEach(task -> reportHealth(task, Health.UNHEALTHY));
        }
        // Each round the replacement is found unhealthy too, and one of the two goes for another.
        assertThat(fixture.state().tasksOf(CoreFixture.WEB).count()).isLessThanOrEqualTo(11);
    }

    private void reportHealth(Task task, Health health) {
        var seen = new TaskCommand.ContainerSeen("main", null, null, null, null, null, null, health);
        fixture.apply(new TaskCommand.ObserveTasks(
                List.of(new TaskCommand.Observation(task.id(), null, null, List.of(seen), 0, 0, 0))));
    }

    @Test
    void tasksThatNeverStartAreTriedLessAndLessOften() {
        fixture.createService(first, 1, 100, 200);
        int attempts = 0;
        for (int second = 0; second < 600; second++) {
            if (driver.reconcile()) {
                attempts++;
            }
            fixture.state()
                    .tasksOf(CoreFixture.WEB)
                    .filter(Task::alive)
                    .toList()
                    .forEach(task -> fixture.observe(task.id(), Status.STOPPED, null));
            fixture.pass(Duration.ofSeconds(1));
        }
        assertThat(attempts).isBetween(5, 12);
        assertThat(fixture.service().events())
                .anyMatch(event -> event.message()
                        .equals("(service web) is unable to consistently start" + " tasks successfully."));
    }

    @Test
    void aDeletedServiceDrainsAndThenIsInactive() {
        fixture.createService(first, 2, 100, 200);
        driver.converge();
        fixture.apply(new ServiceCommand.DeleteService(CoreFixture.WEB, true));
        assertThat(fixture.service().status()).isEqualTo(Service.LifeStatus.DRAINING);
        driver.runAgents();
        assertThat(fixture.service().status()).isEqualTo(Service.LifeStatus.INACTIVE);
        fixture.createService(first, 1, 100, 200);
        driver.converge();
        assertThat(fixture.service().primary().running()).isEqualTo(1);
    }

    @Test
    void aPlanFromAnOlderVersionOfTheServiceIsRefused() {
        fixture.createService(first, 2, 100, 200);
        var plan =
                Check.present(Reconciler.next(fixture.state(), fixture.service(), fixture.ids, fixture.random), "plan");
        fixture.updateService(first, 1, false);
        fixture.apply(plan);
        assertThat(fixture.state().tasks().size()).isZero();
    }

    @Test
    void withoutRoomItSaysWhy() {
        first = fixture.definition("huge", new Footprint(new Resources(9999, 1), List.of(), List.of()));
        fixture.createService(first, 1, 100, 200);
        driver.reconcile();
        assertThat(fixture.service().events().getFirst().message())
                .contains("no container instance met all of its requirements")
                .contains("has insufficient CPU units available");
        assertThat(driver.reconcile()).isFalse();
    }
}
