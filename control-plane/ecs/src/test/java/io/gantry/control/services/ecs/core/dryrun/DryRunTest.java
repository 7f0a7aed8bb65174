package io.gantry.control.services.ecs.core.dryrun;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.StateInvariants;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.dryrun.DryRun.Result;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DryRunTest {
    private final CoreFixture fixture = new CoreFixture(11);
    private final TaskDefinitionKey app = fixture.definition("app", CoreFixture.SMALL);

    private Result play(Command command) {
        ClusterState before = fixture.state();
        Result result = DryRun.of(before, command, fixture.ids, fixture.random);
        assertThat(fixture.state()).isSameAs(before);
        StateInvariants.check(result.after());
        return result;
    }

    /** Lets the service have what it wants, in earnest. */
    private void grow(int desired) {
        fixture.createService(app, 0, 100, 200);
        Service service = fixture.service();
        Command update =
                new ServiceCommand.UpdateService(CoreFixture.WEB, service.version(), service.spec(), desired, app, 0);
        Result result = play(update);
        fixture.setState(result.after());
    }

    private static long starts(Result result) {
        return result.steps().stream().mapToLong(step -> step.started().size()).sum();
    }

    private static long stops(Result result) {
        return result.steps().stream().mapToLong(step -> step.stopped().size()).sum();
    }

    @Test
    void anUpdateIsFollowedToItsEnd() {
        fixture.worker(4096, 4096, Map.of());
        grow(3);
        TaskDefinitionKey next = fixture.definition("app", CoreFixture.SMALL);
        Service service = fixture.service();
        Result result = play(new ServiceCommand.UpdateService(
                CoreFixture.WEB, service.version(), service.spec(), 3, next, fixture.ids.deployment()));
        assertThat(result.settled()).isTrue();
        assertThat(starts(result)).isEqualTo(3);
        assertThat(stops(result)).isEqualTo(3);
        assertThat(result.steps().getFirst().started())
                .extracting(Task::taskDefinition)
                .containsOnly(next);
        assertThat(result.steps().getLast().events()).last().asString().contains("has reached a steady state");
    }

    @Test
    void drainingMovesTasksElsewhere() {
        WorkerId a = fixture.worker(4096, 4096, Map.of());
        WorkerId b = fixture.worker(4096, 4096, Map.of());
        grow(4);
        Result result = play(new InstanceCommand.SetWorkerStatus(List.of(a), Worker.Status.DRAINING));
        assertThat(result.settled()).isTrue();
        assertThat(starts(result)).isEqualTo(2);
        assertThat(result.steps().getFirst().started())
                .allMatch(task -> task.worker().equals(b));
        assertThat(result.after().aliveOn(a)).isEmpty();
    }

    @Test
    void whatCannotBePlacedIsSaid() {
        fixture.worker(512, 4096, Map.of());
        grow(2);
        Service service = fixture.service();
        Result result =
                play(new ServiceCommand.UpdateService(CoreFixture.WEB, service.version(), service.spec(), 5, app, 0));
        assertThat(starts(result)).isZero();
        assertThat(result.steps().getFirst().events())
                .first()
                .asString()
                .contains("has insufficient CPU units available");
    }

    @Test
    void aRefusedCommandHasNoSteps() {
        Result result = play(new InstanceCommand.SetWorkerStatus(List.of(), Worker.Status.INACTIVE));
        assertThat(result.reply()).isInstanceOf(Reply.Refused.class);
        assertThat(result.steps()).isEmpty();
    }
}
