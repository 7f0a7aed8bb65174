package io.gantry.control.services.ecs.core.transition;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.StateInvariants;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.command.InstanceCommand.NamedAttribute;
import io.gantry.control.services.ecs.core.command.InstanceCommand.PutAttributes;
import io.gantry.control.services.ecs.core.command.TaskCommand.Launch;
import io.gantry.control.services.ecs.core.command.TaskCommand.RunTasks;
import io.gantry.control.services.ecs.core.command.TaskCommand.StopTask;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Checks that apply rejects a proposed placement that violates a constraint. */
class ConstraintValidationTest {
    private final CoreFixture fixture = new CoreFixture(9);
    private final TaskDefinitionKey app = fixture.definition("app", CoreFixture.SMALL);
    private final WorkerId worker = fixture.worker(4096, 4096, Map.of("disk", "hdd"));

    private EcsReply.Started run(boolean distinct, String... memberOf) {
        RunTasks run = fixture.run(app, worker, null);
        var launch = new Launch(
                "family:app",
                null,
                "EC2",
                null,
                false,
                List.of(),
                distinct,
                CoreFixture.SMALL,
                null,
                List.of(memberOf));
        Reply reply = fixture.apply(new RunTasks(run.cluster(), app, null, "", false, launch, run.starts()));
        StateInvariants.check(fixture.state());
        return (EcsReply.Started) reply;
    }

    @Test
    void aMachineThatIsNoMemberTakesNoTask() {
        assertThat(run(false, "attribute:disk == ssd").refused()).hasSize(1);
        fixture.apply(new PutAttributes(List.of(new NamedAttribute(worker, "disk", "ssd"))));
        assertThat(run(false, "attribute:disk == ssd").started()).hasSize(1);
        assertThat(run(false, "attribute:disk == ssd", "not(task:group == family:app)")
                        .refused())
                .hasSize(1);
    }

    @Test
    void distinctInstanceCountsTasksThatShouldRun() {
        TaskId first = run(true).started().getFirst();
        fixture.observe(first, Status.RUNNING, null);
        assertThat(run(true).refused()).hasSize(1);
        fixture.apply(new StopTask(first, "UserInitiated", "enough"));
        assertThat(run(true).started()).hasSize(1);
    }
}
