package io.gantry.simulator.check;

import static io.gantry.simulator.rule.InvariantViolation.unless;

import io.gantry.control.services.ecs.core.command.ServiceCommand.CommitPlan;
import io.gantry.control.services.ecs.core.state.Task.Health;
import io.gantry.control.services.elb.core.TargetRow;
import io.gantry.control.services.elb.core.Targets;

/** The scheduler stops no task that a user has protected, unless it is unhealthy. */
final class ProtectedTasksStay implements Invariant {
    @Override
    public void applied(Step step) {
        if (!(step.command() instanceof CommitPlan)) {
            return;
        }
        long now = step.after().nowMillis();
        step.forEachTask((was, task) -> unless(
                was == null
                        || task == null
                        || !was.wanted()
                        || task.wanted()
                        || was.protectedUntilMillis() <= now
                        || was.health() == Health.UNHEALTHY
                        || Targets.ofOwner(step.before().state(), was.id().toString())
                                .anyMatch(target -> target.health() == TargetRow.Health.UNHEALTHY),
                "task %s is protected for %d ms more and was stopped",
                was == null ? "" : was.id(),
                was == null ? 0 : was.protectedUntilMillis() - now));
    }
}
