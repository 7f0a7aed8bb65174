package io.gantry.simulator.check;

import static io.gantry.simulator.rule.InvariantViolation.unless;

import io.gantry.control.kernel.state.Command.Tick;
import io.gantry.control.kernel.state.Deadline;

/** Checks that a tick removes the earliest deadline once it is due, so that it does not fire repeatedly. */
final class DeadlinesPass implements Invariant {
    @Override
    public void applied(Step step) {
        var first = step.before().deadlines().first();
        if (first != null && step.command() instanceof Tick) {
            Deadline due = first.getKey();
            unless(
                    due.atMillis() >= step.after().nowMillis()
                            || step.after().deadlines().get(due) == null,
                    "%s has passed and is still there",
                    due);
        }
    }
}
