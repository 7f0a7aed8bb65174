package io.gantry.control.services.ecs.core.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.check.Check;
import io.gantry.common.model.Resources;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.StateInvariants;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.state.Deployment.Rollout;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.Service.LifeStatus;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.Worker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.ecs.model.DeploymentConfiguration;
import software.amazon.awssdk.services.ecs.model.SchedulingStrategy;
import software.amazon.awssdk.services.ecs.model.Service;

/** Tests daemon services, which run a task on each container instance. */
class DaemonTest {
    private static final int STEPS = 150;

    private CoreFixture fixture = new CoreFixture(5);
    private ServiceDriver driver = new ServiceDriver(fixture);

    private WorkerId worker() {
        return fixture.worker(1024, 2048, Map.of());
    }

    private static Service spec(int minimum) {
        return Service.builder()
                .schedulingStrategy(SchedulingStrategy.DAEMON)
                .deploymentConfiguration(DeploymentConfiguration.builder()
                        .maximumPercent(100)
                        .minimumHealthyPercent(minimum)
                        .build())
                .build();
    }

    private void begin(int minimum) {
        fixture.createService(spec(minimum), definition(), 0);
    }

    private TaskDefinitionKey definition() {
        return fixture.definition("web", CoreFixture.SMALL);
    }

    private void set(WorkerId worker, Worker.Status status) {
        fixture.apply(new InstanceCommand.SetWorkerStatus(List.of(worker), status));
    }

    private List<WorkerId> places() {
        return driver.wanted().stream().map(Task::worker).sorted().toList();
    }

    private TaskId standalone(WorkerId worker) {
        TaskDefinitionKey job = fixture.definition("job", CoreFixture.SMALL);
        TaskId task = fixture.started(fixture.apply(fixture.run(job, worker, null)));
        fixture.observe(task, Status.RUNNING, null);
        return task;
    }

    @Test
    void eachMachineGetsOneTaskAndTheDesiredCountFollows() {
        WorkerId a = worker();
        WorkerId b = worker();
        begin(0);
        assertThat(fixture.service().desiredCount()).isEqualTo(2);
        driver.converge();
        assertThat(places()).containsExactly(a, b);
        assertThat(fixture.service().primary().rollout()).isEqualTo(Rollout.COMPLETED);
        assertThat(driver.latestEvent()).contains("has reached a steady state");
    }

    @Test
    void aMachineThatJoinsGetsItsTaskAndOneThatLeavesLosesIt() {
        WorkerId a = worker();
        begin(0);
        driver.converge();
        WorkerId b = worker();
        driver.converge();
        assertThat(places()).containsExactly(a, b);
        fixture.apply(new InstanceCommand.DeregisterWorker(a, true));
        driver.converge();
        assertThat(places()).containsExactly(b);
        assertThat(fixture.service().desiredCount()).isEqualTo(1);
    }

    @Test
    void onADrainingMachineItIsTheLastToStop() {
        WorkerId a = worker();
        WorkerId b = worker();
        begin(0);
        driver.converge();
        TaskId job = standalone(a);
        set(a, Worker.Status.DRAINING);
        driver.converge();
        assertThat(places()).containsExactly(a, b);
        fixture.observe(job, Status.STOPPED, 0);
        driver.converge();
        assertThat(places()).containsExactly(b);
        assertThat(fixture.service().desiredCount()).isEqualTo(1);
        assertThat(driver.latestEvent()).contains("has reached a steady state");
        set(a, Worker.Status.ACTIVE);
        driver.converge();
        assertThat(places()).containsExactly(a, b);
    }

    @Test
    void machinesThatLackAnAttributeAreLeftAloneAndLeftWhenTheyLoseIt() {
        WorkerId plain = worker();
        WorkerId rack = fixture.worker(1024, 2048, Map.of("ecs.capability.rack", ""));
        var footprint = new Footprint(new Resources(256, 128), List.of(), List.of("ecs.capability.rack"));
        fixture.createService(spec(0), fixture.definition("web", footprint), 0);
        driver.converge();
        assertThat(places()).containsExactly(rack).doesNotContain(plain);
        fixture.apply(new InstanceCommand.RegisterWorker(
                rack,
                true,
                CoreFixture.CLUSTER,
                Map.of(),
                List.of(),
                new Resources(1024, 2048),
                List.of(),
                null,
                List.of()));
        driver.converge();
        assertThat(places()).isEmpty();
    }

    @Test
    void anUpdateStopsBeforeItStartsOnEachMachine() {
        List<WorkerId> workers = List.of(worker(), worker(), worker());
        begin(0);
        driver.converge();
        fixture.updateService(definition(), 0, true);
        for (int i = 0; i < 40; i++) {
            driver.reconcile();
            for (WorkerId worker : workers) {
                assertThat(fixture.state().aliveOn(worker).filter(Task::wanted).count())
                        .isLessThanOrEqualTo(1);
                assertThat(fixture.state().aliveOn(worker).count()).isLessThanOrEqualTo(1);
            }
            driver.runAgents();
            fixture.pass(Duration.ofSeconds(5));
        }
        assertThat(driver.wanted())
                .hasSize(3)
                .allMatch(
                        task -> task.deployment() == fixture.service().primary().number());
        assertThat(fixture.service().deployments()).hasSize(1);
    }

    @Test
    void anUpdateKeepsTheHealthyMinimum() {
        for (int i = 0; i < 4; i++) {
            worker();
        }
        begin(50);
        driver.converge();
        driver.resetBounds();
        fixture.updateService(definition(), 0, true);
        driver.converge();
        assertThat(driver.minHealthy()).isEqualTo(2);
        assertThat(fixture.service().deployments()).hasSize(1);
        assertThat(fixture.service().primary().running()).isEqualTo(4);
    }

    @Test
    void roomIsKeptForTheTaskThatAMachineStillLacks() {
        var big = new Footprint(new Resources(800, 128), List.of(), List.of());
        fixture.createService(spec(0), fixture.definition("web", big), 0);
        WorkerId worker = worker();
        TaskDefinitionKey job = fixture.definition("job", CoreFixture.SMALL);
        Reply reply = fixture.apply(fixture.run(job, worker, null));
        assertThat(((EcsReply.Started) reply).started()).isEmpty();
        driver.converge();
        assertThat(places()).containsExactly(worker);
    }

    @Test
    void aMachineWithoutRoomCountsAndIsNamedInTheEvents() {
        WorkerId full = worker();
        TaskDefinitionKey job =
                fixture.definition("job", new Footprint(new Resources(1000, 128), List.of(), List.of()));
        fixture.started(fixture.apply(fixture.run(job, full, null)));
        begin(0);
        assertThat(fixture.service().desiredCount()).isEqualTo(1);
        driver.reconcile();
        assertThat(driver.latestEvent()).contains("insufficient CPU");
        assertThat(driver.wanted()).isEmpty();
    }

    @Test
    void itIsDeletedWithoutForce() {
        worker();
        begin(0);
        driver.converge();
        assertThat(fixture.apply(new ServiceCommand.DeleteService(CoreFixture.WEB, false)))
                .isInstanceOf(Reply.Done.class);
        driver.runAgents();
        assertThat(fixture.service().status()).isEqualTo(LifeStatus.INACTIVE);
        StateInvariants.check(fixture.state());
    }

    @Test
    void aPlanForAMachineThatIsNotWantedIsRefused() {
        WorkerId a = worker();
        begin(0);
        var plan = Reconciler.next(fixture.state(), fixture.service(), fixture.ids, fixture.random);
        set(a, Worker.Status.DRAINING);
        Reply reply = fixture.apply(Check.present(plan, "plan"));
        assertThat(((EcsReply.Started) reply).started()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void whateverMachinesDoEachEndsUpWithOneTask(long seed) {
        fixture = new CoreFixture(seed);
        driver = new ServiceDriver(fixture);
        var workers = new ArrayList<WorkerId>();
        workers.add(worker());
        begin(fixture.random.nextInt(3) * 50);
        for (int step = 0; step < STEPS; step++) {
            WorkerId any = workers.get(fixture.random.nextInt(workers.size()));
            switch (fixture.random.nextInt(9)) {
                case 0 -> workers.add(worker());
                case 1 -> set(any, Worker.Status.DRAINING);
                case 2 -> set(any, Worker.Status.ACTIVE);
                case 3 -> fixture.apply(new InstanceCommand.DeregisterWorker(any, true));
                case 4 -> fixture.updateService(definition(), 0, true);
                case 5 -> fixture.pass(Duration.ofSeconds(fixture.random.nextInt(60)));
                case 6 -> driver.runAgents();
                default -> driver.reconcile();
            }
            StateInvariants.check(fixture.state());
        }
        driver.converge();
        List<WorkerId> active = fixture.state()
                .workersOf(CoreFixture.CLUSTER)
                .filter(worker -> worker.status() == Worker.Status.ACTIVE)
                .map(Worker::id)
                .sorted()
                .toList();
        assertThat(places()).isEqualTo(active);
        assertThat(fixture.service().desiredCount()).isEqualTo(active.size());
    }
}
