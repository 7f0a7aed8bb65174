package io.gantry.control.services.ecs.core.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.check.Check;
import io.gantry.common.model.Resources;
import io.gantry.control.services.ecs.core.Lab;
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
    private final Lab lab = new Lab(7);
    private TaskDefinitionKey first = lab.definition("web", Lab.SMALL);
    private final Crew crew = new Crew(lab);

    @BeforeEach
    void machines() {
        for (int i = 0; i < 4; i++) {
            lab.worker(4096, 4096, Map.of("ecs.availability-zone", "z" + i % 2));
        }
    }

    @Test
    void aNewServiceReachesItsCountSpreadEvenlyAndSaysSo() {
        lab.createService(first, 8, 100, 200);
        crew.converge();
        Service service = lab.service();
        assertThat(service.primary().running()).isEqualTo(8);
        assertThat(service.primary().rollout()).isEqualTo(Rollout.COMPLETED);
        assertThat(service.events().getFirst().message()).isEqualTo("(service web) has reached a steady state.");
        assertThat(service.events().getLast().message()).startsWith("(service web) has started 8 tasks: (task ");
        lab.state()
                .workers()
                .forEach((id, worker) -> assertThat(worker.running()).isEqualTo(2));
    }

    @ParameterizedTest
    @CsvSource({"4,100,200", "4,50,100", "1,100,200", "3,100,150", "4,75,125", "5,0,100"})
    void anUpdateKeepsBetweenMinimumAndMaximum(int desired, int min, int max) {
        lab.createService(first, desired, min, max);
        crew.converge();
        TaskDefinitionKey second = lab.definition("web", Lab.SMALL);
        crew.watchAnew();
        lab.updateService(second, desired, true);
        crew.converge();
        Service service = lab.service();
        assertThat(service.deployments()).hasSize(1);
        assertThat(service.primary().taskDefinition()).isEqualTo(second);
        assertThat(service.primary().running()).isEqualTo(desired);
        assertThat(service.primary().rollout()).isEqualTo(Rollout.COMPLETED);
        assertThat(crew.fewestHealthy()).isGreaterThanOrEqualTo(service.minimumHealthy());
        assertThat(crew.mostAlive()).isLessThanOrEqualTo(service.maximum());
    }

    @Test
    void aRollOutThatItsPercentagesForbidComplainsAndLeavesEverythingRunning() {
        lab.createService(first, 2, 100, 100);
        crew.converge();
        lab.updateService(lab.definition("web", Lab.SMALL), 2, true);
        crew.converge();
        assertThat(lab.service().deployments()).hasSize(2);
        assertThat(lab.service().events().getFirst().message())
                .contains("because of the service deployment configuration");
    }

    @Test
    void scalingDoesNotStartADeployment() {
        lab.createService(first, 2, 100, 200);
        crew.converge();
        lab.updateService(first, 5, false);
        crew.converge();
        assertThat(lab.service().primary().running()).isEqualTo(5);
        lab.updateService(first, 1, false);
        crew.converge();
        assertThat(lab.service().primary().running()).isEqualTo(1);
        assertThat(lab.service().deployments()).hasSize(1);
    }

    @Test
    void anUpdateThatChangesNothingIsNoNewsInTheDiary() {
        lab.createService(first, 2, 100, 200);
        crew.converge();
        int events = lab.service().events().size();
        lab.updateService(first, 2, false);
        crew.converge();
        assertThat(lab.service().events()).hasSize(events);
    }

    @Test
    void aTaskThatStopsIsReplaced() {
        lab.createService(first, 2, 100, 200);
        crew.converge();
        Task victim = lab.state().tasksOf(Lab.WEB).findFirst().orElseThrow();
        lab.observe(victim.id(), Status.STOPPED, 1);
        crew.converge();
        assertThat(lab.service().primary().running()).isEqualTo(2);
        assertThat(lab.task(victim.id()).last()).isEqualTo(Status.STOPPED);
    }

    @ParameterizedTest
    @CsvSource({"1,100,200", "2,100,200", "2,50,100", "4,100,125"})
    void anUnhealthyTaskIsReplacedOnceAndItsReplacementIsLeftInPeace(int desired, int min, int max) {
        first = lab.definition("checked", Lab.SMALL);
        lab.createService(first, desired, min, max);
        crew.converge();
        Task victim = lab.state().tasksOf(Lab.WEB).findFirst().orElseThrow();
        lab.state().tasksOf(Lab.WEB).toList().forEach(task -> feels(task, Health.HEALTHY));
        long before = lab.state().tasksOf(Lab.WEB).count();
        feels(victim, Health.UNHEALTHY);

        for (int round = 0; round < 20; round++) {
            crew.converge();
            lab.state()
                    .tasksOf(Lab.WEB)
                    .filter(task -> task.last() == Status.RUNNING && !task.id().equals(victim.id()))
                    .toList()
                    .forEach(task -> feels(task, Health.HEALTHY));
        }
        assertThat(lab.state().tasksOf(Lab.WEB).count()).isEqualTo(before + 1);
        assertThat(lab.service().primary().running()).isEqualTo(desired);
        assertThat(lab.task(victim.id()).stoppedReason()).isEqualTo("Task failed container health checks");
        assertThat(lab.service().events())
                .anyMatch(event -> event.message()
                        .equals("(service web) (task " + victim.id() + ") failed container health checks."));
    }

    @Test
    void tasksThatAreNeverHealthyAreReplacedOneByOne() {
        lab.createService(first, 1, 100, 200);
        for (int round = 0; round < 10; round++) {
            crew.converge();
            lab.state()
                    .tasksOf(Lab.WEB)
                    .filter(task -> task.last() == Status.RUNNING)
                    .toList()
                    .forEach(task -> feels(task, Health.UNHEALTHY));
        }
        // Each round the replacement is found unhealthy too, and one of the two goes for another.
        assertThat(lab.state().tasksOf(Lab.WEB).count()).isLessThanOrEqualTo(11);
    }

    private void feels(Task task, Health health) {
        var seen = new TaskCommand.ContainerSeen("main", null, null, null, null, null, null, health);
        lab.apply(new TaskCommand.ObserveTasks(
                List.of(new TaskCommand.Observation(task.id(), null, null, List.of(seen), 0, 0, 0))));
    }

    @Test
    void tasksThatNeverStartAreTriedLessAndLessOften() {
        lab.createService(first, 1, 100, 200);
        int attempts = 0;
        for (int second = 0; second < 600; second++) {
            if (crew.reconcile()) {
                attempts++;
            }
            lab.state()
                    .tasksOf(Lab.WEB)
                    .filter(Task::alive)
                    .toList()
                    .forEach(task -> lab.observe(task.id(), Status.STOPPED, null));
            lab.pass(Duration.ofSeconds(1));
        }
        assertThat(attempts).isBetween(5, 12);
        assertThat(lab.service().events())
                .anyMatch(event -> event.message()
                        .equals("(service web) is unable to consistently start" + " tasks successfully."));
    }

    @Test
    void aDeletedServiceDrainsAndThenIsInactive() {
        lab.createService(first, 2, 100, 200);
        crew.converge();
        lab.apply(new ServiceCommand.DeleteService(Lab.WEB, true));
        assertThat(lab.service().status()).isEqualTo(Service.LifeStatus.DRAINING);
        crew.obey();
        assertThat(lab.service().status()).isEqualTo(Service.LifeStatus.INACTIVE);
        lab.createService(first, 1, 100, 200);
        crew.converge();
        assertThat(lab.service().primary().running()).isEqualTo(1);
    }

    @Test
    void aPlanFromAnOlderVersionOfTheServiceIsRefused() {
        lab.createService(first, 2, 100, 200);
        var plan = Check.present(Reconciler.next(lab.state(), lab.service(), lab.ids, lab.random), "plan");
        lab.updateService(first, 1, false);
        lab.apply(plan);
        assertThat(lab.state().tasks().size()).isZero();
    }

    @Test
    void withoutRoomItSaysWhy() {
        first = lab.definition("huge", new Footprint(new Resources(9999, 1), List.of(), List.of()));
        lab.createService(first, 1, 100, 200);
        crew.reconcile();
        assertThat(lab.service().events().getFirst().message())
                .contains("no container instance met all of its requirements")
                .contains("has insufficient CPU units available");
        assertThat(crew.reconcile()).isFalse();
    }
}
