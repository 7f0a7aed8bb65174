package io.gantry.control.services.ecs.core.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.state.Deployment.Rollout;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.Worker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DrainingTest {
    private final CoreFixture fixture = new CoreFixture(3);
    private final TaskDefinitionKey web = fixture.definition("web", CoreFixture.SMALL);
    private final WorkerId old = fixture.worker(4096, 4096, Map.of());
    private final ServiceDriver driver = new ServiceDriver(fixture);

    private void set(WorkerId worker, Worker.Status status) {
        fixture.apply(new InstanceCommand.SetWorkerStatus(List.of(worker), status));
    }

    private void drain() {
        driver.resetBounds();
        set(old, Worker.Status.DRAINING);
    }

    private List<Task> wantedOn(WorkerId worker) {
        return fixture.state().aliveOn(worker).filter(Task::wanted).toList();
    }

    @ParameterizedTest
    @CsvSource({"4,100,200", "4,50,100", "1,100,200", "3,100,150", "4,75,125", "5,0,100"})
    void runningTasksAreReplacedWithinTheServicesPercentages(int desired, int min, int max) {
        fixture.createService(web, desired, min, max);
        driver.converge();
        fixture.worker(4096, 4096, Map.of());
        drain();
        driver.converge();
        assertThat(fixture.state().aliveOn(old)).isEmpty();
        assertThat(fixture.service().primary().running()).isEqualTo(desired);
        assertThat(fixture.service().deployments()).hasSize(1);
        assertThat(fixture.service().primary().rollout()).isEqualTo(Rollout.COMPLETED);
        assertThat(driver.minHealthy()).isGreaterThanOrEqualTo(fixture.service().minimumHealthy());
        assertThat(driver.maxAlive()).isLessThanOrEqualTo(fixture.service().maximum());
        assertThat(driver.latestEvent()).isEqualTo("(service web) has reached a steady state.");
    }

    @ParameterizedTest
    @CsvSource({"0,100", "50,100", "50,200"})
    void anOperatorsDrainStopsOnlyTasksWhoseReplacementsHaveAPlace(int min, int max) {
        fixture.createService(web, 4, min, max);
        driver.converge();
        fixture.apply(new InstanceCommand.DrainWorker(old, 0, null));
        driver.converge();
        assertThat(wantedOn(old)).hasSize(4);
        assertThat(driver.latestEvent()).contains("Reason: ");

        var size = CoreFixture.SMALL.resources();
        WorkerId small = fixture.worker(size.cpuUnits(), size.memoryMib(), Map.of());
        driver.converge();
        assertThat(wantedOn(old)).hasSize(3);
        assertThat(wantedOn(small)).hasSize(1);

        fixture.worker(4096, 4096, Map.of());
        driver.converge();
        assertThat(fixture.state().aliveOn(old)).isEmpty();
    }

    @Test
    void aDrainThroughEcssApiStopsWhatTheHealthyMinimumAllowsWithoutAPlace() {
        fixture.createService(web, 4, 50, 100);
        driver.converge();
        drain();
        driver.converge();
        assertThat(wantedOn(old)).hasSize(2);
    }

    @Test
    void aTaskThatIsReplacedWasStoppedByTheScheduler() {
        fixture.createService(web, 1, 100, 200);
        driver.converge();
        TaskId task = driver.wanted().getFirst().id();
        fixture.worker(4096, 4096, Map.of());
        drain();
        driver.converge();
        assertThat(fixture.task(task).stopCode()).isEqualTo("ServiceSchedulerInitiated");
        assertThat(fixture.task(task).stoppedReason())
                .isEqualTo("Scaling activity initiated by (deployment "
                        + fixture.service().primary().id()
                        + ")");
    }

    @Test
    void aServiceThatMayNeitherShrinkNorGrowStaysWhereItIsAndSaysSoOnce() {
        fixture.createService(web, 2, 100, 100);
        driver.converge();
        fixture.worker(4096, 4096, Map.of());
        drain();
        driver.converge();
        assertThat(wantedOn(old)).hasSize(2);
        assertThat(driver.latestEvent()).contains("because of the service deployment configuration");
        int events = fixture.service().events().size();
        fixture.pass(Duration.ofHours(1));
        assertThat(driver.reconcile()).isFalse();
        assertThat(fixture.service().events()).hasSize(events);
    }

    @Test
    void withoutRoomElsewhereTasksStayUntilThereIsSome() {
        fixture.createService(web, 2, 100, 200);
        driver.converge();
        drain();
        driver.converge();
        assertThat(wantedOn(old)).hasSize(2);
        assertThat(driver.latestEvent()).contains("No Container Instances were found in your cluster.");
        fixture.worker(4096, 4096, Map.of());
        driver.converge();
        assertThat(fixture.state().aliveOn(old)).isEmpty();
    }

    @Test
    void pendingTasksAreStoppedAtOnceEvenWhereRunningOnesMustStay() {
        fixture.createService(web, 3, 100, 100);
        driver.reconcile();
        TaskId running = driver.wanted().getFirst().id();
        fixture.observe(running, Status.RUNNING, null);
        fixture.pass(Duration.ofMinutes(1));
        drain();
        driver.reconcile();
        assertThat(driver.wanted()).extracting(Task::id).containsExactly(running);
        assertThat(fixture.state().aliveOn(old))
                .filteredOn(task -> !task.wanted())
                .hasSize(2)
                .allMatch(task -> "ServiceSchedulerInitiated".equals(task.stopCode()));
    }

    @Test
    void tasksOfNobodyAreLeftAlone() {
        TaskId running = fixture.started(fixture.apply(fixture.run(web, old, null)));
        fixture.observe(running, Status.RUNNING, null);
        TaskId pending = fixture.started(fixture.apply(fixture.run(web, old, null)));
        set(old, Worker.Status.DRAINING);
        fixture.pass(Duration.ofHours(1));
        assertThat(fixture.task(running).wanted()).isTrue();
        assertThat(fixture.task(pending).wanted()).isTrue();
    }

    @Test
    void aProtectedTaskDelaysTheEnd() {
        fixture.createService(web, 2, 100, 200);
        driver.converge();
        TaskId busy = driver.wanted().getFirst().id();
        fixture.apply(
                new TaskCommand.ProtectTasks(List.of(busy), Duration.ofHours(2).toMillis()));
        fixture.worker(4096, 4096, Map.of());
        drain();
        driver.converge();
        assertThat(wantedOn(old)).extracting(Task::id).containsExactly(busy);
        fixture.pass(Duration.ofHours(2));
        driver.converge();
        assertThat(fixture.state().aliveOn(old)).isEmpty();
        assertThat(fixture.service().primary().running()).isEqualTo(2);
    }

    @Test
    void aMachineThatIsActiveAgainKeepsWhatItHas() {
        fixture.createService(web, 2, 100, 200);
        driver.converge();
        List<TaskId> before = driver.wanted().stream().map(Task::id).toList();
        drain();
        driver.converge();
        set(old, Worker.Status.ACTIVE);
        driver.converge();
        assertThat(driver.wanted()).extracting(Task::id).isEqualTo(before);
        assertThat(fixture.machine(old).status()).isEqualTo(Worker.Status.ACTIVE);
    }

    @Test
    void anUpdateGoesOnWhileAMachineDrains() {
        fixture.createService(web, 4, 50, 200);
        driver.converge();
        fixture.worker(4096, 4096, Map.of());
        drain();
        TaskDefinitionKey second = fixture.definition("web", CoreFixture.SMALL);
        fixture.updateService(second, 4, true);
        driver.converge();
        assertThat(fixture.state().aliveOn(old)).isEmpty();
        assertThat(fixture.service().deployments()).hasSize(1);
        assertThat(driver.wanted()).hasSize(4).allMatch(t -> t.taskDefinition().equals(second));
        assertThat(driver.minHealthy()).isGreaterThanOrEqualTo(2);
    }

    @Test
    void onlyChangesCountAndInactiveMachinesStayInactive() {
        long version = fixture.machine(old).version();
        set(old, Worker.Status.ACTIVE);
        assertThat(fixture.machine(old).version()).isEqualTo(version);
        set(old, Worker.Status.DRAINING);
        assertThat(fixture.machine(old).version()).isEqualTo(version + 1);
        fixture.apply(new InstanceCommand.DeregisterWorker(old, false));
        set(old, Worker.Status.ACTIVE);
        assertThat(fixture.machine(old).status()).isEqualTo(Worker.Status.INACTIVE);
    }
}
