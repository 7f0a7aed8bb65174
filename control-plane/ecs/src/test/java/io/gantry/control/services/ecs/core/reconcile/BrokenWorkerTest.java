package io.gantry.control.services.ecs.core.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.Resources;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.StateInvariants;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.command.SetImpairment;
import io.gantry.control.services.ecs.core.schedule.Demand;
import io.gantry.control.services.ecs.core.schedule.Explanation;
import io.gantry.control.services.ecs.core.schedule.Planner;
import io.gantry.control.services.ecs.core.state.Deployment.Rollout;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.LaunchFailures;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.ecs.model.PlacementStrategy;
import software.amazon.awssdk.services.ecs.model.Service;

class BrokenWorkerTest {
    private static final String FULL = "the disk of /data is full";
    private static final String ERROR = "CannotStartContainerError: runc is missing";
    private static final String ZONE = "ecs.availability-zone";

    private final CoreFixture fixture = new CoreFixture(5);
    private final TaskDefinitionKey good = fixture.definition("web", CoreFixture.SMALL);
    private final TaskDefinitionKey bad = fixture.definition("web", CoreFixture.SMALL);

    /** Tasks fail to start on these. */
    private final Set<WorkerId> failing = new HashSet<>();

    /** Nothing is reported of the tasks on these. */
    private final Set<WorkerId> hanging = new HashSet<>();

    private WorkerId worker(int tasks) {
        return fixture.worker(tasks * 256, tasks * 128, Map.of());
    }

    private WorkerId failingWorker(int tasks) {
        WorkerId worker = worker(tasks);
        failing.add(worker);
        return worker;
    }

    private void service(TaskDefinitionKey definition, int desired, Consumer<Service.Builder> more) {
        fixture.createService(
                definition,
                desired,
                spec -> {
                    spec.deploymentConfiguration(d -> d.deploymentCircuitBreaker(
                            b -> b.enable(true).rollback(false).resetOnHealthyTask(false)));
                    more.accept(spec);
                },
                CoreFixture.WEB);
    }

    /** Prefers the smallest worker. */
    private static void binpack(Service.Builder spec) {
        spec.placementStrategy(
                PlacementStrategy.builder().type("binpack").field("memory").build());
    }

    /** Failures are reported before starts, as they are faster. */
    private void seconds(int count) {
        for (int i = 0; i < count; i++) {
            var plan = fixture.state().services().get(CoreFixture.WEB) == null
                    ? null
                    : Reconciler.next(fixture.state(), fixture.service(), fixture.ids, fixture.random);
            if (plan != null) {
                fixture.apply(plan);
            }
            fixture.pass(Duration.ofMillis(200));
            List<Task> heard = fixture.state()
                    .aliveIn(CoreFixture.CLUSTER)
                    .filter(t -> !hanging.contains(t.worker()))
                    .toList();
            for (Task task : heard) {
                if (!task.wanted()) {
                    fixture.observe(task.id(), Status.STOPPED, 143);
                } else if (task.last() == Status.PENDING && fails(task)) {
                    fixture.report(task.id(), Status.STOPPED, ERROR);
                }
            }
            heard.stream()
                    .filter(task -> fixture.task(task.id()).last() == Status.PENDING)
                    .forEach(task -> fixture.observe(task.id(), Status.RUNNING, null));
            fixture.pass(Duration.ofMillis(800));
            StateInvariants.check(fixture.state());
        }
    }

    private boolean fails(Task task) {
        return failing.contains(task.worker()) || task.taskDefinition().equals(bad);
    }

    private static Demand demand(int count) {
        return new Demand(CoreFixture.CLUSTER, CoreFixture.SMALL, count, "family:web", List.of(), List.of());
    }

    private List<WorkerId> places(int count) {
        return Planner.plan(fixture.state(), demand(count), fixture.random).places();
    }

    private List<String> why(WorkerId worker) {
        return Explanation.of(fixture.state(), demand(1)).verdicts().stream()
                .filter(each -> each.worker().id().equals(worker))
                .flatMap(each -> each.against().stream())
                .toList();
    }

    private void runOn(WorkerId worker, TaskDefinitionKey definition) {
        fixture.started(fixture.apply(fixture.run(definition, worker, null)));
        seconds(1);
    }

    private void exclude(WorkerId broken, WorkerId other) {
        for (int i = 0; i < 3; i++) {
            runOn(broken, good);
            runOn(other, good);
        }
    }

    @Test
    void anImpairedWorkerGetsNoTasksUntilItRecovers() {
        WorkerId worker = worker(4);
        fixture.apply(new SetImpairment(worker, FULL));
        service(good, 2, _ -> {});
        seconds(2);

        assertThat(fixture.machine(worker).pending() + fixture.machine(worker).running())
                .isZero();
        assertThat(why(worker)).containsExactly("is impaired: " + FULL);
        assertThat(fixture.service().events().getFirst().message()).contains(worker + ") is impaired");
        var stalePlan = (EcsReply.Started) fixture.apply(fixture.run(good, worker, null));
        assertThat(stalePlan.started()).isEmpty();

        fixture.apply(new SetImpairment(worker, null));
        seconds(2);
        assertThat(fixture.machine(worker).running()).isEqualTo(2);
    }

    @Test
    void anImpairedWorkerGetsNoDaemonTask() {
        WorkerId impaired = worker(4);
        WorkerId healthy = worker(4);
        fixture.apply(new SetImpairment(impaired, FULL));
        service(good, 0, spec -> spec.schedulingStrategy("DAEMON"));
        seconds(3);

        assertThat(fixture.state().tasks().values()).extracting(Task::worker).containsExactly(healthy);
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 200})
    void pendingTasksOfAnImpairedWorkerAreReplacedAndRunningOnesStay(int maximumPercent) {
        WorkerId impaired = worker(4);
        fixture.createService(good, 1, 50, maximumPercent);
        seconds(2);
        hanging.add(impaired);
        fixture.updateService(good, 3, false);
        seconds(2);
        WorkerId healthy = worker(4);
        fixture.apply(new SetImpairment(impaired, FULL));
        seconds(35);

        assertThat(fixture.machine(healthy).running()).isEqualTo(2);
        assertThat(fixture.state().aliveOn(impaired).filter(Task::wanted))
                .extracting(Task::last)
                .containsExactly(Status.RUNNING);
    }

    @Test
    void aTaskThatMustNotOverlapItsReplacementIsWaitedFor() {
        WorkerId impaired = worker(4);
        hanging.add(impaired);
        fixture.createService(good, 1, 0, 100);
        seconds(2);
        WorkerId healthy = worker(4);
        fixture.apply(new SetImpairment(impaired, FULL));
        seconds(35);
        assertThat(fixture.machine(healthy).running()).isZero();

        hanging.clear();
        seconds(3);
        assertThat(fixture.machine(healthy).running()).isEqualTo(1);
    }

    @Test
    void aShortImpairmentStopsNoTask() {
        WorkerId worker = worker(4);
        hanging.add(worker);
        service(good, 2, _ -> {});
        seconds(1);
        fixture.apply(new SetImpairment(worker, FULL));
        seconds(20);
        fixture.apply(new SetImpairment(worker, null));
        seconds(20);

        assertThat(fixture.state().tasks().values()).hasSize(2).allMatch(Task::wanted);
    }

    @Test
    void aChangedReasonDoesNotDelayTheStopOfPendingTasks() {
        WorkerId worker = worker(4);
        hanging.add(worker);
        service(good, 2, _ -> {});
        seconds(1);
        fixture.apply(new SetImpairment(worker, FULL));
        seconds(20);
        fixture.apply(new SetImpairment(worker, "its engine is gone"));
        seconds(15);

        assertThat(fixture.state().tasks().values()).hasSize(2).noneMatch(Task::wanted);
        assertThat(why(worker)).containsExactly("is impaired: its engine is gone");
    }

    @Test
    void aWorkerIsChargedWithEachFailureOnce() {
        WorkerId broken = failingWorker(10);
        worker(1);
        service(good, 2, _ -> {});
        seconds(30);
        worker(1);
        seconds(20);

        assertThat(fixture.service().primary().running()).isEqualTo(2);
        assertThat(fixture.machine(broken).failedStarts().count())
                .isBetween(3, (int) fixture.state().tasksOn(broken).count());
    }

    @Test
    void failuresOnAnImpairedWorkerDoNotCount() {
        WorkerId worker = failingWorker(10);
        hanging.add(worker);
        service(good, 6, _ -> {});
        seconds(1);
        fixture.apply(new SetImpairment(worker, FULL));
        hanging.clear();
        seconds(1);

        assertThat(fixture.state().tasks().values()).hasSize(6).noneMatch(Task::alive);
        assertThat(fixture.service().primary().failed()).isZero();
        assertThat(fixture.service().primary().failedToStart()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"1,true", "1,false", "6,true", "6,false", "20,true", "20,false"})
    void aFailingWorkerNeitherTripsTheBreakerNorDelaysTheService(int desired, boolean binpack) {
        failingWorker(25);
        WorkerId healthy = worker(30);
        service(good, desired, binpack ? BrokenWorkerTest::binpack : _ -> {});
        seconds(8);

        assertThat(fixture.machine(healthy).running()).isEqualTo(desired);
        assertThat(fixture.service().primary().failed()).isZero();
        seconds(45);
        assertThat(fixture.service().primary().rollout()).isEqualTo(Rollout.COMPLETED);
    }

    @Test
    void failuresWaitForAWorkerThatIsSlowToStartItsShare() {
        failingWorker(10);
        WorkerId slow = worker(3);
        hanging.add(slow);
        service(good, 6, _ -> {});
        seconds(30);

        assertThat(fixture.service().primary().failed()).isZero();
    }

    @Test
    void aWorkerThatFailsAfterAnotherHasStartedItsShareIsExcluded() {
        WorkerId broken = failingWorker(10);
        worker(3);
        hanging.add(broken);
        service(good, 6, _ -> {});
        seconds(30);
        hanging.clear();
        seconds(200);

        assertThat(fixture.service().primary().failed()).isZero();
        assertThat(why(broken)).anyMatch(text -> text.contains(ERROR));
    }

    @Test
    void aRunningTaskThatAnImpairedWorkerCannotStopIsReplacedOnceTheStopIsOverdue() {
        WorkerId impaired = worker(4);
        fixture.createService(good, 3, 50, 100);
        seconds(45);
        WorkerId healthy = worker(4);
        hanging.add(impaired);
        fixture.apply(new SetImpairment(impaired, FULL));
        fixture.updateService(good, 3, true);
        seconds(120);
        assertThat(fixture.machine(healthy).running()).isZero();
        seconds(35);

        assertThat(fixture.machine(healthy).running()).isEqualTo(1);
    }

    @Test
    void aDaemonUpdateLeavesTheTaskOfAnImpairedWorkerRunning() {
        WorkerId impaired = worker(4);
        WorkerId healthy = worker(4);
        service(
                good,
                0,
                spec -> spec.schedulingStrategy("DAEMON")
                        .deploymentConfiguration(d -> d.minimumHealthyPercent(0).maximumPercent(100)));
        seconds(45);
        fixture.apply(new SetImpairment(impaired, FULL));
        TaskDefinitionKey next = fixture.definition("web", CoreFixture.SMALL);
        fixture.updateService(next, 2, true);
        seconds(100);
        assertThat(fixture.state().aliveOn(impaired))
                .extracting(Task::taskDefinition)
                .containsExactly(good);
        assertThat(fixture.state().aliveOn(healthy))
                .extracting(Task::taskDefinition)
                .containsExactly(next);

        fixture.apply(new SetImpairment(impaired, null));
        seconds(5);
        assertThat(fixture.state().aliveOn(impaired))
                .extracting(Task::taskDefinition)
                .containsExactly(next);
    }

    @Test
    void anExcludedWorkerIsUsedIfTheOthersAreTooSmall() {
        WorkerId broken = failingWorker(10);
        exclude(broken, worker(3));
        var large = new Demand(
                CoreFixture.CLUSTER,
                new Footprint(new Resources(1_024, 512), List.of(), List.of()),
                1,
                "family:big",
                List.of(),
                List.of());

        assertThat(Planner.plan(fixture.state(), large, fixture.random).places())
                .containsExactly(broken);
    }

    @Test
    void aWorkerThatKeepsFailingIsExcludedAndReturnsThroughATrialTask() {
        WorkerId broken = failingWorker(10);
        WorkerId healthy = worker(20);
        exclude(broken, healthy);

        assertThat(places(6)).containsOnly(healthy);
        assertThat(why(broken)).singleElement().asString().contains("failed to start 3", ERROR);

        seconds(60);
        assertThat(places(6)).containsOnlyOnce(broken);
        runOn(broken, good);
        runOn(healthy, good);
        seconds(100);
        assertThat(places(6)).as("the second exclusion is longer").containsOnly(healthy);

        seconds(20);
        failing.clear();
        runOn(broken, good);
        assertThat(why(broken)).isEmpty();
        assertThat(places(6)).filteredOn(broken::equals).hasSizeGreaterThan(1);
    }

    @ParameterizedTest
    @CsvSource({"1,1", "2,1", "5,1", "2,6", "5,6"})
    void aBadDefinitionTripsTheBreakerAndExcludesNoWorker(int workers, int desired) {
        for (int i = 0; i < workers; i++) {
            worker(10 + i);
        }
        service(bad, desired, BrokenWorkerTest::binpack);
        seconds(6);

        assertThat(fixture.service().primary().rollout()).isEqualTo(Rollout.FAILED);
        assertThat(fixture.service().primary().failed())
                .isEqualTo(fixture.state().tasks().size());
        fixture.updateService(good, desired, true);
        seconds(5);
        assertThat(fixture.state().workers().values()).allMatch(each -> each.failedStarts() == null);
        seconds(600);
        assertThat(fixture.state().state().get(LaunchFailures.TABLE).size()).isZero();
    }

    @Test
    void aBadDefinitionTripsTheBreakerAlsoIfTheOtherWorkersAreFull() {
        worker(10);
        runOn(worker(1), good);
        service(bad, 1, _ -> {});
        seconds(6);

        assertThat(fixture.service().primary().rollout()).isEqualTo(Rollout.FAILED);
    }

    @Test
    void anImageThatIsRepairedLaterIsNoEvidenceAgainstWorkers() {
        failingWorker(10);
        failingWorker(10);
        fixture.createService(good, 8, 100, 200);
        seconds(20);
        failing.clear();
        WorkerId fresh = worker(10);
        seconds(400);

        assertThat(fixture.machine(fresh).running()).isEqualTo(8);
        assertThat(fixture.state().workers().values()).allMatch(each -> each.failedStarts() == null);
    }

    @Test
    void tasksThatFailedTogetherBeforeTheirImageWasRepairedExcludeNoWorker() {
        WorkerId first = failingWorker(10);
        WorkerId second = worker(10);
        for (int i = 0; i < 3; i++) {
            fixture.started(fixture.apply(fixture.run(good, first, null)));
        }
        seconds(30);
        runOn(second, good);

        assertThat(fixture.machine(first).failing()).isFalse();
    }

    @Test
    void anExcludedWorkerIsUsedIfThereIsNoOtherAndThenItsFailuresCount() {
        WorkerId broken = failingWorker(10);
        WorkerId other = worker(3);
        exclude(broken, other);
        assertThat(places(2)).as("the other one is only full").isEmpty();

        fixture.apply(new SetImpairment(other, FULL));
        assertThat(places(2)).containsExactly(broken, broken);
        service(bad, 1, _ -> {});
        seconds(6);
        assertThat(fixture.service().primary().rollout()).isEqualTo(Rollout.FAILED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void rebalancingDoesNotKeepMovingTasksToABrokenWorker(boolean impaired) {
        fixture.worker(2_560, 1_280, Map.of(ZONE, "us-east-1a"));
        service(good, 2, spec -> spec.availabilityZoneRebalancing("ENABLED"));
        seconds(45);
        WorkerId broken = fixture.worker(2_560, 1_280, Map.of(ZONE, "us-east-1b"));
        failing.add(broken);
        if (impaired) {
            fixture.apply(new SetImpairment(broken, FULL));
        }
        seconds(120);

        assertThat(fixture.state().tasksOn(broken)).hasSize(impaired ? 0 : 1);
        assertThat(fixture.service().primary().failedToStart()).isZero();

        failing.clear();
        fixture.apply(new SetImpairment(broken, null));
        seconds(600);
        assertThat(fixture.machine(broken).running()).isEqualTo(1);
    }

    @Test
    void belowFeatureLevel3NothingIsRecorded() {
        var old = new CoreFixture(5, null, FeatureLevel.V2);
        WorkerId worker = old.worker(256, 128, Map.of());
        var task = old.started(old.apply(old.run(old.definition("web", CoreFixture.SMALL), worker, null)));
        old.report(task, Status.STOPPED, ERROR);

        assertThat(old.state().state().get(LaunchFailures.TABLE).size()).isZero();
    }
}
