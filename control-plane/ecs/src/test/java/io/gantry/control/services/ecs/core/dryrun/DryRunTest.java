package io.gantry.control.services.ecs.core.dryrun;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ecs.core.Audit;
import io.gantry.control.services.ecs.core.Lab;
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
    private final Lab lab = new Lab(11);
    private final TaskDefinitionKey app = lab.definition("app", Lab.SMALL);

    private Result play(Command command) {
        ClusterState before = lab.state();
        Result result = DryRun.of(before, command, lab.ids, lab.random);
        assertThat(lab.state()).isSameAs(before);
        Audit.check(result.after());
        return result;
    }

    /** Lets the service have what it wants, in earnest. */
    private void grow(int desired) {
        lab.createService(app, 0, 100, 200);
        Service service = lab.service();
        Command update = new ServiceCommand.UpdateService(Lab.WEB, service.version(), service.spec(), desired, app, 0);
        Result result = play(update);
        lab.become(result.after());
    }

    private static long starts(Result result) {
        return result.steps().stream().mapToLong(step -> step.started().size()).sum();
    }

    private static long stops(Result result) {
        return result.steps().stream().mapToLong(step -> step.stopped().size()).sum();
    }

    @Test
    void anUpdateIsFollowedToItsEnd() {
        lab.worker(4096, 4096, Map.of());
        grow(3);
        TaskDefinitionKey next = lab.definition("app", Lab.SMALL);
        Service service = lab.service();
        Result result = play(new ServiceCommand.UpdateService(
                Lab.WEB, service.version(), service.spec(), 3, next, lab.ids.deployment()));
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
        WorkerId a = lab.worker(4096, 4096, Map.of());
        WorkerId b = lab.worker(4096, 4096, Map.of());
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
        lab.worker(512, 4096, Map.of());
        grow(2);
        Service service = lab.service();
        Result result = play(new ServiceCommand.UpdateService(Lab.WEB, service.version(), service.spec(), 5, app, 0));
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
