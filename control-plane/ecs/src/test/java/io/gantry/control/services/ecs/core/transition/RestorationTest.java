package io.gantry.control.services.ecs.core.transition;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Outcome;
import io.gantry.control.kernel.state.Transitions;
import io.gantry.control.services.ecs.ClusterFixture;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.StateInvariants;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class RestorationTest {
    private final ClusterFixture cluster = new ClusterFixture();
    private final WorkerId worker = cluster.worker();
    private final long session = cluster.connect(worker);
    private final TaskId task = cluster.run(worker);
    private final ClusterState saved;

    RestorationTest() {
        cluster.observe(task, Task.Status.RUNNING);
        saved = cluster.log.ecs();
    }

    private Outcome first(long later) {
        return Transitions.apply(saved.state().asRestored(), new Command.Tick(), saved.nowMillis() + later);
    }

    private Worker worker(ClusterState state) {
        return Objects.requireNonNull(state.workers().get(worker));
    }

    @Test
    void withTheFirstCommandNobodyIsConnectedAnyMore() {
        assertThat(worker(saved).connected()).isTrue();
        ClusterState after = ClusterState.of(first(60_000).state());
        assertThat(after.state().restored()).isFalse();
        assertThat(worker(after).connected()).isFalse();
        assertThat(worker(after).disconnectedAtMillis()).isEqualTo(saved.nowMillis() + 60_000);
        assertThat(DirtyKeys.of(first(60_000).changes()).workers()).contains(worker);
        StateInvariants.check(after);
    }

    @Test
    void tasksStayWhereTheyAre() {
        Task restored =
                Objects.requireNonNull(ClusterState.of(first(5).state()).tasks().get(task));
        assertThat(restored).isEqualTo(saved.tasks().get(task));
    }

    @Test
    void sessionsAfterwardsHaveNumbersThatNoAgentHasSeen() {
        ClusterState after = ClusterState.of(first(1_000).state());
        var connect = new InstanceCommand.ConnectWorker(worker, "n1", new Worker.AgentVersion(null, null, null));
        var reply = Transitions.apply(after.state(), connect, after.nowMillis()).reply();
        long next = ((EcsReply.Connected) reply).session();
        assertThat(next).isGreaterThan(session + 1_000_000_000L);
        // Sequence numbers of messages are the session's number times 2^16.
        assertThat(next).isLessThan(Long.MAX_VALUE >> 16);
    }

    @Test
    void anotherRestorationOfTheSameFileBeginsBehindTheOneBefore() {
        long minute = 60_000;
        long commandsPerMinute = 600_000;
        assertThat(first(2 * minute).state().sequence())
                .isGreaterThan(first(minute).state().sequence() + commandsPerMinute);
    }

    @Test
    void theLogsTimeIsNotSetBackByALeaderWhoseClockIsBehind() {
        assertThat(first(-60_000).state().nowMillis()).isEqualTo(saved.nowMillis());
        assertThat(first(-60_000).state().sequence()).isGreaterThan(saved.sequence());
    }

    @Test
    void workersOfOtherRegionsAreNotConnectedEither() {
        var there = new AccountRegion("eu-west-1", "123456789012");
        var fixture = new CoreFixture(1, there);
        WorkerId other = fixture.worker(1024, 1024, Map.of());
        ClusterState file = fixture.globalState();
        long number =
                Objects.requireNonNull(file.in(there).workers().get(other)).session();

        Outcome first = Transitions.apply(file.state().asRestored(), new Command.Tick(), file.nowMillis() + 60_000);
        ClusterState after = ClusterState.of(first.state().in(there));
        assertThat(Objects.requireNonNull(after.workers().get(other)).connected())
                .isFalse();
        assertThat(DirtyKeys.of(first.changes().in(there)).workers()).contains(other);

        var connect = new Command.Within(
                there, new InstanceCommand.ConnectWorker(other, "n1", new Worker.AgentVersion(null, null, null)));
        var reply = Transitions.apply(first.state(), connect, after.nowMillis()).reply();
        assertThat(((EcsReply.Connected) reply).session()).isGreaterThan(number + 1_000_000_000L);
    }
}
