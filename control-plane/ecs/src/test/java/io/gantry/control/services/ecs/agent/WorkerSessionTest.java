package io.gantry.control.services.ecs.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsMessage.GantryInventoryMessage;
import io.gantry.common.acs.AcsMessage.HeartbeatAckRequest;
import io.gantry.common.acs.AcsMessage.HeartbeatMessage;
import io.gantry.common.acs.AcsMessage.PayloadMessage;
import io.gantry.common.acs.AcsMessage.TaskIdentifier;
import io.gantry.common.acs.AcsMessage.TaskManifestMessage;
import io.gantry.common.acs.AcsMessage.TaskStopVerificationAck;
import io.gantry.common.acs.AcsMessage.TaskStopVerificationMessage;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.check.Check;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.ecs.World;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.ServiceCommand.CommitPlan;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand.ContainerSeen;
import io.gantry.control.services.ecs.core.command.TaskCommand.Observation;
import io.gantry.control.services.ecs.core.reconcile.Reconciler;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WorkerSessionTest extends SessionFixture {
    @Test
    void aConnectIsFollowedByTheTasksToRunAndTheManifest() {
        world.connect(worker);
        TaskId task = world.run(worker);
        open();
        assertThat(agent.orders()).containsExactly("RUNNING " + task);
        assertThat(agent.all(TaskManifestMessage.class).getFirst().tasks())
                .extracting(TaskIdentifier::taskArn)
                .containsExactly("arn:aws:ecs:us-east-1:123456789012:task/demo/" + task);
        assertThat(agent.all(HeartbeatMessage.class)).hasSize(1);
    }

    @Test
    void eachTaskIsOrderedOnceAndStoppedOnce() {
        open();
        TaskId task = world.run(worker);
        world.time.advance(Duration.ofSeconds(30));
        world.observe(task, Status.RUNNING);
        world.log.apply(new TaskCommand.StopTask(task, "UserInitiated", "enough"));
        world.time.advance(Duration.ofSeconds(15));
        assertThat(agent.orders()).containsExactly("RUNNING " + task, "STOPPED " + task);
    }

    @Test
    void aTaskSeenStoppedIsNeverOrderedAgain() {
        open();
        TaskId task = world.run(worker);
        world.time.settle();
        world.observe(task, Status.STOPPED);
        agent.received.clear();
        open();
        assertThat(agent.orders()).isEmpty();
        assertThat(agent.all(TaskManifestMessage.class).getFirst().tasks()).isEmpty();
    }

    @Test
    void laterTasksOfAServiceAreToldTheContentThatTheFirstHasFound() {
        open();
        world.service(2);
        Service service = Check.present(world.log.ecs().services().get(World.WEB), "service");
        CommitPlan plan = Check.present(Reconciler.next(world.log.ecs(), service, world.ids, world.random), "plan");
        world.log.apply(startingOnly(plan, plan.starts().getFirst()));
        world.time.settle();
        String digest = "sha256:" + "d".repeat(64);
        TaskId first = plan.starts().getFirst().task();
        var seen = new ContainerSeen("main", null, null, null, null, digest, null, null);
        var observation = new Observation(first, Status.PENDING, null, List.of(seen), 0, 0, 0);
        world.log.apply(new TaskCommand.ObserveTasks(List.of(observation)));

        Service later = Check.present(world.log.ecs().services().get(World.WEB), "service");
        world.log.apply(Check.present(Reconciler.next(world.log.ecs(), later, world.ids, world.random), "plan"));
        world.time.settle();
        assertThat(agent.all(PayloadMessage.class))
                .flatExtracting(PayloadMessage::tasks)
                .flatExtracting(AcsTask::containers)
                .extracting(AcsContainer::image)
                .containsExactly("busybox", "busybox@" + digest);
    }

    private static CommitPlan startingOnly(CommitPlan plan, TaskCommand.Start start) {
        return new CommitPlan(
                plan.service(), plan.basedOn(), plan.launch(), List.of(start), plan.stops(), plan.complaint());
    }

    @Test
    void sequenceNumbersGrowOverSessions() {
        open();
        world.run(worker);
        world.time.settle();
        open();
        world.run(worker);
        world.time.settle();
        List<Long> numbers = agent.received.stream()
                .flatMap(message -> switch (message) {
                    case PayloadMessage payload -> Stream.of(payload.seqNum());
                    case TaskManifestMessage manifest -> Stream.of(manifest.timeline());
                    default -> Stream.<Long>empty();
                })
                .toList();
        assertThat(numbers).hasSizeGreaterThan(3).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void nothingIsSentWhileTheSocketIsFullAndItIsMadeUpForLater() {
        WorkerSession session = open();
        agent.writable = false;
        TaskId task = world.run(worker);
        world.time.advance(Duration.ofSeconds(1));
        assertThat(agent.orders()).isEmpty();
        agent.writable = true;
        session.reconcile();
        assertThat(agent.orders()).containsExactly("RUNNING " + task);
    }

    @Test
    void onlyWhatShouldNotRunIsConfirmedForStopping() {
        WorkerSession session = open();
        TaskId wanted = world.run(worker);
        String arn = "arn:aws:ecs:us-east-1:123456789012:task/demo/";
        session.received(new TaskStopVerificationMessage(
                "m",
                List.of(
                        new TaskIdentifier(arn + wanted, null, "STOPPED"),
                        new TaskIdentifier(arn + world.ids.task(), null, "STOPPED"))));
        assertThat(agent.all(TaskStopVerificationAck.class).getFirst().stopTasks())
                .hasSize(1);
    }

    @Test
    void anInventoryWithoutARunningTaskEndsIt() {
        TaskId task = runs();
        WorkerSession session = open();
        session.received(new GantryInventoryMessage(List.of()));
        world.time.advance(Duration.ofSeconds(1));
        assertThat(status(task)).isEqualTo(Status.STOPPED);
    }

    @Test
    void aTaskThatTheAgentHeardOfAfterItsInventoryGoesOn() {
        WorkerSession session = open();
        TaskId task = runs();
        session.received(new GantryInventoryMessage(List.of()));
        world.time.advance(Duration.ofSeconds(1));
        assertThat(status(task)).isEqualTo(Status.RUNNING);
    }

    private TaskId runs() {
        world.connect(worker);
        TaskId task = world.run(worker);
        world.time.settle();
        world.observe(task, Status.RUNNING);
        return task;
    }

    private Status status(TaskId task) {
        return Check.present(world.log.ecs().tasks().get(task), task).last();
    }

    /** Agents drop a connection on which they hear nothing for a minute. */
    @Test
    void aHeartbeatComesAtLeastTwiceAMinute() {
        WorkerSession session = open();
        for (int half = 1; half <= 6; half++) {
            int before = agent.all(HeartbeatMessage.class).size();
            world.time.advance(Duration.ofSeconds(30));
            assertThat(agent.all(HeartbeatMessage.class).size()).isGreaterThan(before);
            session.received(new HeartbeatAckRequest("x"));
        }
    }

    @Test
    void aSilentAgentIsDisconnectedAndOneThatAnswersIsNot() {
        WorkerSession session = open();
        for (int i = 0; i < 10; i++) {
            world.time.advance(WorkerSession.HEARTBEAT);
            session.received(new HeartbeatAckRequest("x"));
        }
        assertThat(agent.closed).isFalse();
        world.time.advance(WorkerSession.SILENCE.plus(WorkerSession.HEARTBEAT.multipliedBy(2)));
        assertThat(agent.closed).isTrue();
        assertThat(world.log.ecs().workers().values().noneMatch(row -> row.connected()))
                .isTrue();
        assertThat(world.live.heartbeats(Set.of(worker))).isEmpty();
    }

    @Test
    void aSecondConnectEndsTheFirstWithoutDisconnectingTheWorker() {
        var first = new Agent();
        sessions.open(worker, world.connect(worker), first);
        world.time.settle();
        open();
        world.time.advance(Duration.ofSeconds(1));
        assertThat(first.closed).isTrue();
        assertThat(agent.closed).isFalse();
        assertThat(world.log.ecs().workers().values().allMatch(row -> row.connected()))
                .isTrue();
        assertThat(sessions.connections()).isEqualTo(1);
    }

    @Test
    void aSessionThatAnotherNodeHasTakenOverEnds() {
        open();
        world.connect(worker);
        world.time.settle();
        assertThat(agent.closed).isTrue();
    }

    @Test
    void whatWasNotReportedIsToldAgainInTheNextSession() {
        open();
        TaskId task = world.run(worker);
        world.time.advance(Duration.ofSeconds(30));
        assertThat(agent.orders()).containsExactly("RUNNING " + task);
        open();
        assertThat(agent.orders()).containsExactly("RUNNING " + task, "RUNNING " + task);
    }

    @Test
    void aSessionThatTheClusterHasEndedIsClosed() {
        WorkerSession session = open();
        world.log.apply(new InstanceCommand.DisconnectWorker(worker, session.number()));
        world.time.settle();
        assertThat(agent.closed).isTrue();
    }

    @Test
    void ofTwoSessionsTheLaterOneStaysInWhateverOrderTheyOpen() {
        var slow = new Agent();
        long first = world.connect(worker);
        open();
        sessions.open(worker, first, slow);
        world.time.advance(Duration.ofSeconds(1));
        assertThat(slow.closed).isTrue();
        assertThat(agent.closed).isFalse();
        assertThat(world.log.ecs().workers().values().allMatch(row -> row.connected()))
                .isTrue();
        assertThat(sessions.connections()).isEqualTo(1);
    }

    @Test
    void anInventoryThatTheLogDoesNotTakeIsAskedForByANewSession() {
        runs();
        WorkerSession session = open();
        world.log.fail(true);
        session.received(new GantryInventoryMessage(List.of()));
        world.time.advance(Duration.ofSeconds(1));
        assertThat(agent.closed).isTrue();
    }

    @Test
    void anAgentThatLeavesDuringItsUpgradeIsNotTakenForConnected() {
        sessions.abandoned(new AccountRegion("us-east-1", "123456789012"), worker, world.connect(worker));
        world.time.advance(Duration.ofSeconds(1));
        assertThat(world.log.ecs().workers().values().noneMatch(row -> row.connected()))
                .isTrue();
    }

    @Test
    void aBurstOfPlacementsLetsOtherWorkOfTheLoopRun() {
        var agents = new ArrayList<Agent>();
        var workers = new ArrayList<WorkerId>();
        for (int i = 0; i < 3 * Sessions.MAX_SESSIONS_PER_STEP; i++) {
            WorkerId each = world.worker();
            workers.add(each);
            agents.add(new Agent());
            sessions.open(each, world.connect(each), agents.getLast());
        }
        world.time.settle();
        workers.forEach(world::run);
        var servedBefore = new ArrayList<Long>();
        world.time.run(() -> servedBefore.add(
                agents.stream().filter(each -> !each.orders().isEmpty()).count()));
        world.time.settle();
        assertThat(servedBefore).containsExactly((long) Sessions.MAX_SESSIONS_PER_STEP);
        assertThat(agents).allMatch(each -> each.orders().size() == 1);
    }
}
