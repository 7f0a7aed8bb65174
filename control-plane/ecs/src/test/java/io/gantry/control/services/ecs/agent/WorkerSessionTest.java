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
import io.gantry.control.services.ecs.ClusterFixture;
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
        cluster.connect(worker);
        TaskId task = cluster.run(worker);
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
        TaskId task = cluster.run(worker);
        cluster.time.advance(Duration.ofSeconds(30));
        cluster.observe(task, Status.RUNNING);
        cluster.log.apply(new TaskCommand.StopTask(task, "UserInitiated", "enough"));
        cluster.time.advance(Duration.ofSeconds(15));
        assertThat(agent.orders()).containsExactly("RUNNING " + task, "STOPPED " + task);
    }

    @Test
    void aTaskSeenStoppedIsNeverOrderedAgain() {
        open();
        TaskId task = cluster.run(worker);
        cluster.time.settle();
        cluster.observe(task, Status.STOPPED);
        agent.received.clear();
        open();
        assertThat(agent.orders()).isEmpty();
        assertThat(agent.all(TaskManifestMessage.class).getFirst().tasks()).isEmpty();
    }

    @Test
    void laterTasksOfAServiceAreToldTheContentThatTheFirstHasFound() {
        open();
        cluster.service(2);
        Service service = Check.present(cluster.log.ecs().services().get(ClusterFixture.WEB), "service");
        CommitPlan plan =
                Check.present(Reconciler.next(cluster.log.ecs(), service, cluster.ids, cluster.random), "plan");
        cluster.log.apply(startingOnly(plan, plan.starts().getFirst()));
        cluster.time.settle();
        String digest = "sha256:" + "d".repeat(64);
        TaskId first = plan.starts().getFirst().task();
        var seen = new ContainerSeen("main", null, null, null, null, digest, null, null);
        var observation = new Observation(first, Status.PENDING, null, List.of(seen), 0, 0, 0);
        cluster.log.apply(new TaskCommand.ObserveTasks(List.of(observation)));

        Service later = Check.present(cluster.log.ecs().services().get(ClusterFixture.WEB), "service");
        cluster.log.apply(
                Check.present(Reconciler.next(cluster.log.ecs(), later, cluster.ids, cluster.random), "plan"));
        cluster.time.settle();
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
        cluster.run(worker);
        cluster.time.settle();
        open();
        cluster.run(worker);
        cluster.time.settle();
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
        TaskId task = cluster.run(worker);
        cluster.time.advance(Duration.ofSeconds(1));
        assertThat(agent.orders()).isEmpty();
        agent.writable = true;
        session.reconcile();
        assertThat(agent.orders()).containsExactly("RUNNING " + task);
    }

    @Test
    void onlyWhatShouldNotRunIsConfirmedForStopping() {
        WorkerSession session = open();
        TaskId wanted = cluster.run(worker);
        String arn = "arn:aws:ecs:us-east-1:123456789012:task/demo/";
        session.received(new TaskStopVerificationMessage(
                "m",
                List.of(
                        new TaskIdentifier(arn + wanted, null, "STOPPED"),
                        new TaskIdentifier(arn + cluster.ids.task(), null, "STOPPED"))));
        assertThat(agent.all(TaskStopVerificationAck.class).getFirst().stopTasks())
                .hasSize(1);
    }

    @Test
    void anInventoryWithoutARunningTaskEndsIt() {
        TaskId task = runs();
        WorkerSession session = open();
        session.received(new GantryInventoryMessage(List.of()));
        cluster.time.advance(Duration.ofSeconds(1));
        assertThat(status(task)).isEqualTo(Status.STOPPED);
    }

    @Test
    void aTaskThatTheAgentHeardOfAfterItsInventoryGoesOn() {
        WorkerSession session = open();
        TaskId task = runs();
        session.received(new GantryInventoryMessage(List.of()));
        cluster.time.advance(Duration.ofSeconds(1));
        assertThat(status(task)).isEqualTo(Status.RUNNING);
    }

    private TaskId runs() {
        cluster.connect(worker);
        TaskId task = cluster.run(worker);
        cluster.time.settle();
        cluster.observe(task, Status.RUNNING);
        return task;
    }

    private Status status(TaskId task) {
        return Check.present(cluster.log.ecs().tasks().get(task), task).last();
    }

    /** Agents drop a connection on which they hear nothing for a minute. */
    @Test
    void aHeartbeatComesAtLeastTwiceAMinute() {
        WorkerSession session = open();
        for (int half = 1; half <= 6; half++) {
            int before = agent.all(HeartbeatMessage.class).size();
            cluster.time.advance(Duration.ofSeconds(30));
            assertThat(agent.all(HeartbeatMessage.class).size()).isGreaterThan(before);
            session.received(new HeartbeatAckRequest("x"));
        }
    }

    @Test
    void aSilentAgentIsDisconnectedAndOneThatAnswersIsNot() {
        WorkerSession session = open();
        for (int i = 0; i < 10; i++) {
            cluster.time.advance(WorkerSession.HEARTBEAT);
            session.received(new HeartbeatAckRequest("x"));
        }
        assertThat(agent.closed).isFalse();
        cluster.time.advance(WorkerSession.SILENCE.plus(WorkerSession.HEARTBEAT.multipliedBy(2)));
        assertThat(agent.closed).isTrue();
        assertThat(cluster.log.ecs().workers().values().noneMatch(row -> row.connected()))
                .isTrue();
        assertThat(cluster.live.heartbeats(Set.of(worker))).isEmpty();
    }

    @Test
    void aSecondConnectEndsTheFirstWithoutDisconnectingTheWorker() {
        var first = new Agent();
        sessions.open(worker, cluster.connect(worker), first);
        cluster.time.settle();
        open();
        cluster.time.advance(Duration.ofSeconds(1));
        assertThat(first.closed).isTrue();
        assertThat(agent.closed).isFalse();
        assertThat(cluster.log.ecs().workers().values().allMatch(row -> row.connected()))
                .isTrue();
        assertThat(sessions.connections()).isEqualTo(1);
    }

    @Test
    void aSessionThatAnotherNodeHasTakenOverEnds() {
        open();
        cluster.connect(worker);
        cluster.time.settle();
        assertThat(agent.closed).isTrue();
    }

    @Test
    void whatWasNotReportedIsToldAgainInTheNextSession() {
        open();
        TaskId task = cluster.run(worker);
        cluster.time.advance(Duration.ofSeconds(30));
        assertThat(agent.orders()).containsExactly("RUNNING " + task);
        open();
        assertThat(agent.orders()).containsExactly("RUNNING " + task, "RUNNING " + task);
    }

    @Test
    void aSessionThatTheClusterHasEndedIsClosed() {
        WorkerSession session = open();
        cluster.log.apply(new InstanceCommand.DisconnectWorker(worker, session.number()));
        cluster.time.settle();
        assertThat(agent.closed).isTrue();
    }

    @Test
    void ofTwoSessionsTheLaterOneStaysInWhateverOrderTheyOpen() {
        var slow = new Agent();
        long first = cluster.connect(worker);
        open();
        sessions.open(worker, first, slow);
        cluster.time.advance(Duration.ofSeconds(1));
        assertThat(slow.closed).isTrue();
        assertThat(agent.closed).isFalse();
        assertThat(cluster.log.ecs().workers().values().allMatch(row -> row.connected()))
                .isTrue();
        assertThat(sessions.connections()).isEqualTo(1);
    }

    @Test
    void anInventoryThatTheLogDoesNotTakeIsAskedForByANewSession() {
        runs();
        WorkerSession session = open();
        cluster.log.fail(true);
        session.received(new GantryInventoryMessage(List.of()));
        cluster.time.advance(Duration.ofSeconds(1));
        assertThat(agent.closed).isTrue();
    }

    @Test
    void anAgentThatLeavesDuringItsUpgradeIsNotTakenForConnected() {
        sessions.abandoned(new AccountRegion("us-east-1", "123456789012"), worker, cluster.connect(worker));
        cluster.time.advance(Duration.ofSeconds(1));
        assertThat(cluster.log.ecs().workers().values().noneMatch(row -> row.connected()))
                .isTrue();
    }

    @Test
    void aBurstOfPlacementsLetsOtherWorkOfTheLoopRun() {
        var agents = new ArrayList<Agent>();
        var workers = new ArrayList<WorkerId>();
        for (int i = 0; i < 3 * Sessions.MAX_SESSIONS_PER_STEP; i++) {
            WorkerId each = cluster.worker();
            workers.add(each);
            agents.add(new Agent());
            sessions.open(each, cluster.connect(each), agents.getLast());
        }
        cluster.time.settle();
        workers.forEach(cluster::run);
        var servedBefore = new ArrayList<Long>();
        cluster.time.run(() -> servedBefore.add(
                agents.stream().filter(each -> !each.orders().isEmpty()).count()));
        cluster.time.settle();
        assertThat(servedBefore).containsExactly((long) Sessions.MAX_SESSIONS_PER_STEP);
        assertThat(agents).allMatch(each -> each.orders().size() == 1);
    }
}
