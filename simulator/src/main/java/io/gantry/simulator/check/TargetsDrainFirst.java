package io.gantry.simulator.check;

import static io.gantry.simulator.rule.InvariantViolation.unless;

import io.gantry.control.services.elb.core.Targets;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks that no agent is told to stop a task that still has a target, even a draining one, and that a task that has
 * ended or is lost has none.
 */
final class TargetsDrainFirst implements Invariant {
    private Set<String> owners = Set.of();

    @Override
    public void applied(Step step) {
        owners = step.after()
                .state()
                .get(Targets.TABLE)
                .values()
                .map(target -> String.valueOf(target.owner()))
                .collect(Collectors.toSet());
        step.forEachTask((_, now) -> {
            if (now != null && (!now.alive() || now.lost())) {
                unless(
                        !owners.contains(now.id().toString()),
                        "task %s has ended or is lost, and keeps its target",
                        now.id());
            }
        });
    }

    @Override
    public void stopRequested(String task) {
        unless(!owners.contains(task), "the agent is told to stop task %s, which still has a target", task);
    }
}
