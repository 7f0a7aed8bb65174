package io.gantry.control.services.ecs.core.transition;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand.ContainerSeen;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.NetworkBinding;

class TaskLifecycleTest {
    private final CoreFixture fixture = new CoreFixture(1);
    private final WorkerId worker = fixture.worker(1024, 1024, Map.of());
    private final TaskDefinitionKey definition = fixture.definition("app", CoreFixture.SMALL);

    private TaskId run() {
        return fixture.started(fixture.apply(fixture.run(definition, worker, null)));
    }

    @Test
    void anExitOfAnEssentialContainerIsToldFromAFailureToStart() {
        TaskId ran = run();
        fixture.observe(ran, Status.RUNNING, null);
        fixture.observe(ran, Status.STOPPED, 3);
        assertThat(fixture.task(ran).stopCode()).isEqualTo("EssentialContainerExited");
        assertThat(fixture.task(ran).stoppedReason()).isEqualTo("Essential container in task exited");

        TaskId failed = run();
        fixture.observe(failed, Status.STOPPED, null);
        assertThat(fixture.task(failed).stopCode()).isEqualTo("TaskFailedToStart");
    }

    @Test
    void theReasonOfAStopIsTheFirstOne() {
        TaskId task = run();
        fixture.observe(task, Status.RUNNING, null);
        fixture.apply(new TaskCommand.StopTask(task, "UserInitiated", "enough"));
        fixture.apply(new TaskCommand.StopTask(task, "UserInitiated", "really"));
        fixture.observe(task, Status.STOPPED, 137);
        Task stopped = fixture.task(task);
        assertThat(stopped.stopCode()).isEqualTo("UserInitiated");
        assertThat(stopped.stoppedReason()).isEqualTo("enough");
        assertThat(stopped.containers().getFirst().exitCode()).isEqualTo(137);
    }

    @Test
    void resourcesComeBackWhenTheAgentSaysSoAndNotBefore() {
        TaskId task = run();
        fixture.observe(task, Status.RUNNING, null);
        fixture.apply(new TaskCommand.StopTask(task, "UserInitiated", "enough"));
        assertThat(fixture.machine(worker).used()).isEqualTo(CoreFixture.SMALL.resources());
        fixture.observe(task, Status.STOPPED, 0);
        assertThat(fixture.machine(worker).used().cpuUnits()).isZero();
    }

    @Test
    void placementIsJudgedWhenApplied() {
        for (int i = 0; i < 4; i++) {
            run();
        }
        Reply reply = fixture.apply(fixture.run(definition, worker, null));
        assertThat(((EcsReply.Started) reply).refused()).hasSize(1);
    }

    @Test
    void aClientTokenAnswersTheSameTasksAndAnotherRequestWithItConflicts() {
        TaskCommand.RunTasks first = fixture.run(definition, worker, "token");
        Reply reply = fixture.apply(first);
        assertThat(fixture.apply(fixture.run(definition, worker, "token"))).isEqualTo(reply);
        TaskCommand.RunTasks again = fixture.run(definition, worker, "token");
        var other = new TaskCommand.RunTasks(
                again.cluster(),
                again.taskDefinition(),
                again.token(),
                "another",
                false,
                again.launch(),
                again.starts());
        assertThat(fixture.apply(other)).isEqualTo(new EcsReply.Conflict(List.of(fixture.started(reply))));
        assertThat(fixture.state().tasks().size()).isEqualTo(1);
    }

    @Test
    void aCommandThatComesTwiceStartsOnce() {
        TaskCommand.RunTasks command = fixture.run(definition, worker, null);
        assertThat(fixture.apply(command)).isEqualTo(fixture.apply(command));
        assertThat(fixture.state().tasks().size()).isEqualTo(1);
    }

    /** A restart in place may bring another dynamic port, and another id where processes run. */
    @Test
    void aContainerThatStartsAgainShowsItsNewPortsAndId() {
        TaskId task = run();
        fixture.report(task, Status.RUNNING, null, at("first", 32_768));
        long version = fixture.task(task).version();
        fixture.report(task, Status.RUNNING, null, at("second", 32_769));
        assertThat(main(task).runtimeId()).isEqualTo("second");
        assertThat(main(task).bindings()).extracting(NetworkBinding::hostPort).containsOnly(32_769);
        assertThat(fixture.task(task).version()).isEqualTo(version + 1);

        fixture.report(task, Status.RUNNING, null, at("second", 32_769));
        assertThat(fixture.task(task).version()).as("the same again").isEqualTo(version + 1);
        fixture.report(task, Status.PENDING, null, seen(Status.PENDING, "first", 32_768));
        assertThat(main(task).runtimeId()).as("overtaken").isEqualTo("second");
        assertThat(main(task).bindings()).extracting(NetworkBinding::hostPort).containsOnly(32_769);
        assertThat(fixture.task(task).last()).isEqualTo(Status.RUNNING);
    }

    @Test
    void whatComesLateOfAContainerThatHasStoppedIsNotBelieved() {
        TaskId task = run();
        fixture.report(task, Status.RUNNING, null, at("second", 32_769));
        fixture.apply(new TaskCommand.StopTask(task, "UserInitiated", "enough"));
        var over = new ContainerSeen("main", Status.STOPPED, 137, null, "second", null, null, null);
        fixture.report(task, Status.RUNNING, null, over);
        fixture.report(task, Status.RUNNING, null, at("first", 32_768));
        assertThat(main(task).last()).isEqualTo(Status.STOPPED);
        assertThat(main(task).runtimeId()).isEqualTo("second");
        assertThat(main(task).bindings()).extracting(NetworkBinding::hostPort).containsOnly(32_769);
    }

    private static ContainerSeen at(String runtimeId, int port) {
        return seen(Status.RUNNING, runtimeId, port);
    }

    private static ContainerSeen seen(Status status, String runtimeId, int port) {
        var binding = NetworkBinding.builder().containerPort(80).hostPort(port).build();
        return new ContainerSeen("main", status, null, null, runtimeId, null, List.of(binding), null);
    }

    private Task.Container main(TaskId task) {
        return fixture.task(task).containers().getFirst();
    }

    @Test
    void stoppedTasksAreForgottenAfterAnHour() {
        TaskId task = run();
        fixture.observe(task, Status.STOPPED, 0);
        fixture.pass(Duration.ofMinutes(59));
        assertThat(fixture.state().tasks().get(task)).isNotNull();
        fixture.pass(Duration.ofMinutes(2));
        assertThat(fixture.state().tasks().get(task)).isNull();
        assertThat(fixture.state().tasksByWorker().size()).isZero();
    }

    @Test
    void aRunningTaskThatItsAgentDoesNotKnowIsGoneAndAPendingOneIsNot() {
        TaskId running = run();
        fixture.observe(running, Status.RUNNING, null);
        TaskId pending = run();
        long session = fixture.connect(worker);
        fixture.apply(new InstanceCommand.ReconcileWorker(worker, session, List.of(running)));
        assertThat(fixture.task(running).last()).isEqualTo(Status.STOPPED);
        assertThat(fixture.task(pending).wanted()).isTrue();
    }

    @Test
    void whatAnOldSessionSaysIsStale() {
        long old = fixture.connect(worker);
        long current = fixture.connect(worker);
        fixture.apply(new InstanceCommand.DisconnectWorker(worker, old));
        assertThat(fixture.machine(worker).connected()).isTrue();
        fixture.apply(new InstanceCommand.DisconnectWorker(worker, current));
        assertThat(fixture.machine(worker).connected()).isFalse();
    }

    @Test
    void aTaskThatExceededItsStorageSaysSo() {
        String reason = "EphemeralStorageError: too much";
        assertThat(stoppedReason(reason)).isEqualTo(reason);
    }

    private String stoppedReason(String reported) {
        TaskId id = run();
        fixture.observe(id, Status.RUNNING, null);
        String name = fixture.task(id).containers().getFirst().name();
        fixture.report(
                id,
                Status.STOPPED,
                reported,
                new ContainerSeen(name, Status.STOPPED, 137, null, null, null, null, null));
        return fixture.task(id).stoppedReason();
    }
}
