package io.gantry.control.services.ecs.core.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.check.Check;
import io.gantry.common.model.HostPort;
import io.gantry.common.model.Resources;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Cause;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.command.ClusterCommand;
import io.gantry.control.services.ecs.core.command.DaemonCommand;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand.ContainerSeen;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.ManagedDeployment;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.Worker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.HealthCheck;
import software.amazon.awssdk.services.ecs.model.Tag;

/** Tests where managed daemons run, and which tasks wait for them. */
class ManagedDaemonTest {
    private final CoreFixture fixture = new CoreFixture(7);
    private final DaemonDriver driver = new DaemonDriver(fixture);

    private Worker.Status status(WorkerId worker) {
        return fixture.machine(worker).status();
    }

    private void seconds(int seconds) {
        fixture.pass(Duration.ofSeconds(seconds));
    }

    @Test
    void eachMachineOfItsProvidersGetsOneTask() {
        WorkerId a = driver.worker();
        WorkerId b = driver.worker();
        driver.worker("other");
        driver.create(driver.definition());
        assertThat(driver.deployment().status()).isEqualTo(ManagedDeployment.Status.PENDING);
        driver.plan();
        assertThat(driver.deployment().status()).isEqualTo(ManagedDeployment.Status.IN_PROGRESS);
        driver.converge();
        assertThat(driver.places()).containsExactly(a, b);
        assertThat(driver.deployment().status()).isEqualTo(ManagedDeployment.Status.SUCCESSFUL);
        assertThat(driver.deployment().times().finished()).isPositive();
        assertThat(driver.maxDraining())
                .as("nothing has to leave for a first task")
                .isZero();
    }

    @Test
    void itsTasksSayWhoseTheyAre() {
        WorkerId a = driver.worker();
        driver.create(driver.definition());
        driver.converge();
        Task task = driver.on(a);
        assertThat(task.group()).isEqualTo("daemon:agent");
        assertThat(task.launchType()).isEqualTo("EC2");
        assertThat(task.provision().provider()).isEqualTo(DaemonDriver.POOL);
        assertThat(task.tags())
                .extracting(Tag::key)
                .containsExactly("aws:ecs:clusterName", "aws:ecs:daemonName", "team");
    }

    @Test
    void withoutMachinesADeploymentIsDoneAtOnce() {
        driver.create(driver.definition());
        driver.plan();
        assertThat(driver.deployment().status()).isEqualTo(ManagedDeployment.Status.SUCCESSFUL);
    }

    @Test
    void aMachineThatJoinsTakesOthersOnlyOnceItsDaemonRuns() {
        driver.create(driver.definition());
        driver.converge();
        WorkerId a = driver.worker();
        assertThat(driver.startOtherTask(a)).as("before the daemon is placed").isNull();
        driver.plan();
        assertThat(driver.places()).containsExactly(a);
        assertThat(driver.startOtherTask(a)).as("before the daemon runs").isNull();
        fixture.observe(driver.on(a).id(), Status.RUNNING, null);
        assertThat(driver.startOtherTask(a)).isNotNull();
    }

    @Test
    void servicesAndTheirDaemonsWaitForItToo() {
        driver.create(driver.definition());
        fixture.createService(fixture.definition("web", CoreFixture.SMALL), 1, 0, 100);
        WorkerId a = driver.worker();
        driver.plan();
        assertThat(fixture.state().aliveOn(a).map(Task::group)).containsExactly("daemon:agent");
        driver.converge();
        assertThat(fixture.state().aliveOn(a).map(Task::group)).containsExactly("daemon:agent", "service:web");
    }

    @Test
    void onAMachineThatUsersDrainItStopsLast() {
        WorkerId a = driver.worker();
        driver.create(driver.definition());
        driver.converge();
        TaskId job = Check.present(driver.startOtherTask(a), a);
        driver.converge();
        driver.set(a, Worker.Status.DRAINING);
        driver.converge();
        assertThat(driver.places()).containsExactly(a);
        fixture.observe(job, Status.STOPPED, 0);
        driver.converge();
        assertThat(driver.places()).isEmpty();
        driver.set(a, Worker.Status.ACTIVE);
        driver.converge();
        assertThat(driver.places()).containsExactly(a);
    }

    @Test
    void aMachineThatLeavesIsForgotten() {
        WorkerId a = driver.worker();
        WorkerId b = driver.worker();
        driver.create(driver.definition());
        driver.converge();
        fixture.apply(new InstanceCommand.DeregisterWorker(a, true));
        driver.converge();
        assertThat(driver.places()).containsExactly(b);
        assertThat(fixture.state().managed().instanceStates().size()).isZero();
    }

    @Test
    void anUpdateDrainsAndReplacesInBatches() {
        var workers = new ArrayList<WorkerId>();
        for (int i = 0; i < 8; i++) {
            workers.add(driver.worker());
        }
        driver.create(driver.definition());
        driver.converge();
        long first = driver.daemon().target();
        driver.update(driver.definition());
        assertThat(driver.deployment().sources()).containsExactly(first);
        driver.plan();
        assertThat(driver.draining()).as("a quarter").hasSize(2);
        driver.converge();
        assertThat(driver.maxDraining()).isEqualTo(2);
        assertThat(driver.draining()).isEmpty();
        assertThat(driver.tasks())
                .hasSize(8)
                .allMatch(task -> task.deployment() == driver.daemon().target());
        assertThat(driver.deployment().status()).isEqualTo(ManagedDeployment.Status.SUCCESSFUL);
        assertThat(driver.places())
                .containsExactlyElementsOf(workers.stream().sorted().toList());
    }

    @Test
    void oneMachineDrainsHoweverSmallTheShare() {
        driver.worker();
        driver.worker();
        driver.create(driver.definition());
        driver.converge();
        driver.update(DaemonDriver.spec(driver.definition(), c -> c.drainPercent(0.0)));
        driver.converge();
        assertThat(driver.maxDraining()).isEqualTo(1);
        assertThat(driver.deployment().status()).isEqualTo(ManagedDeployment.Status.SUCCESSFUL);
    }

    @Test
    void tasksOfServicesLeaveBeforeTheDaemonIsReplaced() {
        WorkerId a = driver.worker();
        WorkerId b = driver.worker();
        driver.create(driver.definition());
        driver.converge();
        TaskDefinitionKey web = fixture.definition("web", CoreFixture.SMALL);
        fixture.createService(web, 2, 100, 200);
        driver.converge();
        driver.update(driver.definition());
        for (int i = 0; i < 200; i++) {
            for (WorkerId worker : List.of(a, b)) {
                boolean old = driver.tasks().stream()
                        .anyMatch(task -> task.worker().equals(worker)
                                && task.deployment() == driver.daemon().target()
                                && task.last() == Status.PENDING);
                assertThat(old && hasWeb(worker)).isFalse();
            }
            driver.round(Duration.ofSeconds(1));
        }
        assertThat(driver.deployment().status()).isEqualTo(ManagedDeployment.Status.SUCCESSFUL);
        assertThat(fixture.service().primary().running()).isEqualTo(2);
    }

    private boolean hasWeb(WorkerId worker) {
        return fixture.state()
                .aliveOn(worker)
                .anyMatch(task -> CoreFixture.WEB.equals(task.service()) && task.wanted());
    }

    @Test
    void tasksThatCannotLeaveHoldUpAnUpdateForAMinuteOnly() {
        WorkerId a = driver.worker();
        driver.create(driver.definition());
        driver.converge();
        fixture.createService(fixture.definition("web", CoreFixture.SMALL), 1, 100, 200);
        driver.converge();
        TaskId before = driver.on(a).id();
        driver.update(driver.definition());
        driver.plan();
        seconds(59);
        driver.plan();
        assertThat(driver.on(a).id()).isEqualTo(before);
        seconds(2);
        driver.converge();
        assertThat(driver.on(a).id()).isNotEqualTo(before);
        assertThat(status(a)).isEqualTo(Worker.Status.ACTIVE);
        assertThat(hasWeb(a)).as("it stayed").isTrue();
        assertThat(driver.deployment().status()).isEqualTo(ManagedDeployment.Status.SUCCESSFUL);
    }

    @Test
    void eachStepIsWatchedForTheBakeTime() {
        driver.worker();
        driver.worker();
        driver.create(driver.definition());
        driver.converge();
        var spec =
                DaemonDriver.spec(driver.definition(), c -> c.drainPercent(50.0).bakeTimeInMinutes(10));
        driver.update(spec);
        for (int i = 0; i < 12; i++) {
            driver.round(Duration.ofSeconds(5));
        }
        assertThat(updated()).as("the first step").isEqualTo(1);
        assertThat(driver.draining()).isEmpty();
        seconds(9 * 60);
        driver.plan();
        assertThat(driver.draining()).isEmpty();
        seconds(60);
        driver.plan();
        assertThat(driver.draining()).hasSize(1);
        for (int i = 0; i < 12; i++) {
            driver.round(Duration.ofSeconds(5));
        }
        assertThat(updated()).isEqualTo(2);
        assertThat(driver.deployment().status()).isEqualTo(ManagedDeployment.Status.IN_PROGRESS);
        seconds(10 * 60);
        driver.converge();
        assertThat(driver.deployment().status()).isEqualTo(ManagedDeployment.Status.SUCCESSFUL);
    }

    private long updated() {
        return driver.tasks().stream()
                .filter(task -> task.deployment() == driver.daemon().target())
                .count();
    }

    @Test
    void aBadRevisionIsRolledBack() {
        for (int i = 0; i < 8; i++) {
            driver.worker();
        }
        driver.create(driver.definition());
        driver.converge();
        long good = driver.daemon().target();
        TaskDefinitionKey bad = driver.definition();
        driver.breakDefinition(bad);
        driver.update(bad);
        driver.converge();
        ManagedDeployment deployment = driver.deployment();
        assertThat(deployment.status()).isEqualTo(ManagedDeployment.Status.ROLLBACK_SUCCESSFUL);
        assertThat(deployment.breaker().failures())
                .isEqualTo(deployment.breaker().threshold());
        assertThat(deployment.breaker().triggered()).isTrue();
        assertThat(deployment.rollback()).matches(way -> way != null && way.revision() == good);
        assertThat(driver.daemon().target()).isEqualTo(good);
        assertThat(driver.tasks()).hasSize(8).allMatch(task -> task.deployment() == good);
        assertThat(driver.draining()).isEmpty();
        assertThat(driver.maxDraining()).as("the others were left alone").isEqualTo(2);
    }

    @Test
    void aRollbackThatFailsTooIsGivenUpButTriedOn() {
        driver.worker();
        TaskDefinitionKey good = driver.definition();
        driver.create(good);
        driver.converge();
        TaskDefinitionKey bad = driver.definition();
        driver.breakDefinition(bad);
        driver.breakDefinition(good);
        driver.update(bad);
        for (int i = 0; i < 100; i++) {
            driver.round(Duration.ofSeconds(5));
        }
        assertThat(driver.deployment().status()).isEqualTo(ManagedDeployment.Status.ROLLBACK_FAILED);
        assertThat(driver.draining()).as("nothing else runs without its daemon").hasSize(1);
        driver.heal(good);
        seconds(900);
        driver.converge();
        assertThat(driver.tasks()).hasSize(1);
        assertThat(driver.draining()).isEmpty();
    }

    @Test
    void aFirstRevisionThatFailsStopsAndBlocksNobody() {
        WorkerId a = driver.worker();
        TaskDefinitionKey bad = driver.definition();
        driver.breakDefinition(bad);
        driver.create(bad);
        driver.converge();
        assertThat(driver.deployment().status()).isEqualTo(ManagedDeployment.Status.STOPPED);
        assertThat(driver.deployment().times().stopped()).isPositive();
        assertThat(driver.daemon().stalled()).isTrue();
        assertThat(driver.startOtherTask(a)).isNotNull();
        driver.update(driver.definition());
        driver.converge();
        assertThat(driver.deployment().status()).isEqualTo(ManagedDeployment.Status.SUCCESSFUL);
        assertThat(driver.places()).containsExactly(a);
    }

    @Test
    void aMachineDrainsWhenItsDaemonStopsAndIsUsedAgainOnceItRuns() {
        WorkerId a = driver.worker();
        driver.create(driver.definition());
        driver.converge();
        TaskId before = driver.on(a).id();
        fixture.observe(before, Status.STOPPED, 1);
        assertThat(status(a)).isEqualTo(Worker.Status.DRAINING);
        assertThat(driver.startOtherTask(a)).isNull();
        seconds(1);
        driver.plan();
        assertThat(driver.on(a).id()).isNotEqualTo(before);
        fixture.observe(driver.on(a).id(), Status.RUNNING, null);
        driver.plan();
        assertThat(status(a)).as("it has not proved itself yet").isEqualTo(Worker.Status.DRAINING);
        seconds(11);
        driver.plan();
        assertThat(status(a)).isEqualTo(Worker.Status.ACTIVE);
        assertThat(fixture.state().managed().instanceStates().size()).isZero();
    }

    @Test
    void aDaemonThatKeepsFailingIsStartedMoreAndMoreRarely() {
        TaskDefinitionKey definition = driver.definition();
        driver.create(definition);
        driver.converge();
        driver.worker();
        driver.breakDefinition(definition);
        for (int i = 0; i < 600; i++) {
            driver.round(Duration.ofSeconds(1));
        }
        long tries = fixture.state().tasksOf(DaemonDriver.AGENT).count();
        assertThat(tries).isBetween(5L, 10L);
    }

    @Test
    void whoeverDrainsAMachineByHandHasTheLastWord() {
        WorkerId a = driver.worker();
        driver.create(driver.definition());
        driver.converge();
        driver.update(driver.definition());
        driver.plan();
        assertThat(status(a)).isEqualTo(Worker.Status.DRAINING);
        driver.set(a, Worker.Status.DRAINING);
        driver.converge();
        assertThat(status(a)).isEqualTo(Worker.Status.DRAINING);
        assertThat(driver.places()).isEmpty();
    }

    @Test
    void aMachineWithoutRoomIsDrainedForIt() {
        WorkerId a = driver.worker();
        TaskId job = Check.present(driver.startOtherTask(a), a);
        var big = new Footprint(new Resources(900, 128), List.of(HostPort.tcp(99)), List.of());
        driver.create(driver.definition(big, null));
        for (int i = 0; i < 5; i++) {
            driver.round(Duration.ofSeconds(5));
        }
        assertThat(status(a)).isEqualTo(Worker.Status.DRAINING);
        assertThat(driver.deployment().reason()).contains(a.toString(), "insufficient CPU");
        fixture.observe(job, Status.STOPPED, 0);
        driver.converge();
        assertThat(driver.places()).containsExactly(a);
        assertThat(status(a)).isEqualTo(Worker.Status.ACTIVE);
        assertThat(driver.deployment().status()).isEqualTo(ManagedDeployment.Status.SUCCESSFUL);
        assertThat(driver.deployment().reason()).isNull();
    }

    @Test
    void twoDaemonsOfAMachineKeepItDrainingUntilBothAreInOrder() {
        WorkerId a = driver.worker();
        driver.create(driver.definition());
        var second = ServiceKey.ofDaemon(CoreFixture.CLUSTER, "second");
        fixture.apply(new DaemonCommand.CreateDaemon(
                second,
                DaemonDriver.spec(driver.definition(), _ -> {}),
                List.of(),
                fixture.ids.deployment(),
                null,
                ""));
        driver.converge();
        assertThat(fixture.state().aliveOn(a).count()).isEqualTo(2);
        fixture.state().aliveOn(a).map(Task::id).toList().forEach(this::crash);
        seconds(1);
        driver.plan();
        fixture.observe(driver.on(a).id(), Status.RUNNING, null);
        seconds(11);
        driver.plan();
        assertThat(status(a)).isEqualTo(Worker.Status.DRAINING);
        driver.converge();
        assertThat(status(a)).isEqualTo(Worker.Status.ACTIVE);
    }

    private void crash(TaskId task) {
        fixture.observe(task, Status.STOPPED, 1);
    }

    @Test
    void anUpdateSupersedesADeploymentThatIsUnderWay() {
        driver.worker();
        driver.create(driver.definition());
        driver.plan();
        String first = driver.daemon().latest();
        driver.update(driver.definition());
        assertThat(driver.deployment(first).status()).isEqualTo(ManagedDeployment.Status.STOPPED);
        assertThat(driver.deployment(first).reason()).contains("superseded");
        driver.converge();
        assertThat(driver.deployment().status()).isEqualTo(ManagedDeployment.Status.SUCCESSFUL);
    }

    @Test
    void aProviderThatIsLeftOutLosesItsTasks() {
        WorkerId a = driver.worker();
        WorkerId b = driver.worker("other");
        TaskDefinitionKey definition = driver.definition();
        var both = new DaemonCommand.DaemonSpec(
                definition,
                List.of(DaemonDriver.POOL, "other"),
                false,
                false,
                false,
                DaemonDriver.spec(definition, _ -> {}).configuration());
        driver.create(both);
        driver.converge();
        assertThat(driver.places()).containsExactly(a, b);
        driver.update(definition);
        driver.converge();
        assertThat(driver.places()).containsExactly(a);
        assertThat(fixture.apply(
                        new ClusterCommand.SetClusterCapacity(CoreFixture.CLUSTER, List.of("other"), List.of())))
                .matches(reply -> reply instanceof Reply.Refused refused && refused.cause() == Cause.RESOURCE_IN_USE);
    }

    @Test
    void aDaemonThatIsDeletedGoesWithItsLastTask() {
        driver.worker();
        driver.worker();
        TaskDefinitionKey definition = driver.definition();
        driver.create(definition);
        driver.converge();
        assertThat(fixture.apply(new ClusterCommand.DeleteCluster(CoreFixture.CLUSTER)))
                .isInstanceOf(Reply.Refused.class);
        driver.delete();
        String last = driver.daemon().latest();
        assertThat(driver.daemon().active()).isFalse();
        assertThat(driver.tasks()).isEmpty();
        assertThat(driver.delete()).matches(reply -> ((Reply.Refused) reply).cause() == Cause.DAEMON_NOT_ACTIVE);
        driver.converge();
        assertThat(fixture.state().managed().daemons().size()).isZero();
        assertThat(driver.deployment(last).status()).isEqualTo(ManagedDeployment.Status.SUCCESSFUL);
        assertThat(driver.delete()).matches(reply -> ((Reply.Refused) reply).cause() == Cause.DAEMON_NOT_FOUND);
    }

    @Test
    void aDefinitionInUseIsDeletedWhenNoDaemonHasItAnyMore() {
        TaskDefinitionKey first = driver.definition();
        driver.create(first);
        driver.converge();
        fixture.apply(new DaemonCommand.DeleteDaemonTaskDefinition(first));
        assertThat(statusOf(first)).isEqualTo("DELETE_IN_PROGRESS");
        assertThat(driver.update(first)).matches(reply -> ((Reply.Refused) reply).cause() == Cause.TASK_DEFINITION);
        driver.update(driver.definition());
        assertThat(statusOf(first)).as("it may have to go back").isEqualTo("DELETE_IN_PROGRESS");
        driver.converge();
        assertThat(statusOf(first)).isEqualTo("DELETED");
        TaskDefinitionKey unused = driver.definition();
        fixture.apply(new DaemonCommand.DeleteDaemonTaskDefinition(unused));
        assertThat(statusOf(unused)).isEqualTo("DELETED");
        assertThat(driver.definition().revision()).as("never given out again").isEqualTo(4);
    }

    private String statusOf(TaskDefinitionKey key) {
        return Check.present(fixture.state().managed().definitions().get(key), key)
                .definition()
                .statusAsString();
    }

    @Test
    void theFirstDigestPinsTheImagesOfARevision() {
        WorkerId a = driver.worker();
        driver.create(driver.definition());
        driver.plan();
        String digest = "sha256:" + "1".repeat(64);
        var seen = new ContainerSeen("main", Status.RUNNING, null, null, "id", digest, null, null);
        fixture.report(driver.on(a).id(), Status.RUNNING, null, seen);
        assertThat(driver.revision().imageDigests()).containsEntry("main", digest);
        assertThat(fixture.state().imageDigests(driver.on(a))).containsEntry("main", digest);
        driver.update(driver.definition());
        assertThat(driver.revision().imageDigests()).isEmpty();
    }

    @Test
    void anUnhealthyTaskIsReplacedAndItsMachineDrained() {
        WorkerId a = driver.worker();
        driver.create(driver.definition(
                CoreFixture.SMALL, HealthCheck.builder().command("CMD", "true").build()));
        driver.plan();
        TaskId first = driver.on(a).id();
        fixture.observe(first, Status.RUNNING, null);
        health(first, Task.Health.HEALTHY);
        driver.plan();
        assertThat(driver.deployment().status()).isEqualTo(ManagedDeployment.Status.SUCCESSFUL);
        seconds(100);
        health(first, Task.Health.UNHEALTHY);
        driver.plan();
        assertThat(fixture.task(first).wanted()).isFalse();
        fixture.observe(first, Status.STOPPED, 143);
        assertThat(status(a)).isEqualTo(Worker.Status.DRAINING);
        seconds(2);
        driver.plan();
        assertThat(driver.on(a).id()).isNotEqualTo(first);
    }

    private void health(TaskId task, Task.Health health) {
        fixture.report(
                task,
                Status.RUNNING,
                null,
                new ContainerSeen("main", Status.RUNNING, null, null, null, null, null, health));
    }

    @Test
    void aMachineThatCannotBeHeardOfHoldsUpNobody() {
        WorkerId a = driver.worker();
        WorkerId b = driver.worker();
        driver.create(driver.definition());
        driver.converge();
        fixture.apply(new InstanceCommand.DisconnectWorker(a, fixture.machine(a).session()));
        driver.update(driver.definition());
        driver.converge();
        assertThat(driver.deployment().status()).isEqualTo(ManagedDeployment.Status.SUCCESSFUL);
        assertThat(driver.on(b).deployment()).isEqualTo(driver.daemon().target());
        fixture.connect(a);
        driver.converge();
        assertThat(driver.on(a).deployment()).isEqualTo(driver.daemon().target());
        assertThat(driver.draining()).isEmpty();
    }

    @Test
    void aTaskThatUsersStopComesBackAndIsNoFailure() {
        WorkerId a = driver.worker();
        driver.create(driver.definition());
        driver.converge();
        fixture.apply(new TaskCommand.StopTask(driver.on(a).id(), "UserInitiated", "why not"));
        driver.converge();
        assertThat(driver.places()).containsExactly(a);
        assertThat(status(a)).isEqualTo(Worker.Status.ACTIVE);
    }

    @Test
    void aStepThatWasProposedFromAnEarlierStateIsRefused() {
        driver.worker();
        driver.create(driver.definition());
        Command step = Check.present(ManagedPlan.next(fixture.state(), driver.daemon(), fixture.ids), "a step");
        fixture.apply(step);
        assertThat(fixture.apply(step)).matches(reply -> ((Reply.Refused) reply).cause() == Cause.STALE);
        assertThat(driver.tasks()).hasSize(1);
    }

    @Test
    void oldDeploymentsAndRevisionsAreForgotten() {
        driver.create(driver.definition());
        driver.converge();
        long first = driver.daemon().target();
        driver.update(driver.definition());
        driver.converge();
        fixture.pass(Duration.ofDays(91));
        assertThat(fixture.state().managed().deploymentsOf(DaemonDriver.AGENT)).hasSize(1);
        assertThat(fixture.state().managed().revision(DaemonDriver.AGENT, first))
                .isNull();
        assertThat(driver.deployment().status()).isEqualTo(ManagedDeployment.Status.SUCCESSFUL);
    }
}
