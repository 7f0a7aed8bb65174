package io.gantry.simulator.check;

import static io.gantry.simulator.rule.InvariantViolation.unless;

import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Token;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;

/** A call that has changed a service or a task definition changes none when it is retried. */
final class CallsApplyOnce implements Invariant {
    /** How long the API recognizes a retry, in the log's time. */
    private static final long RETRY_WINDOW_MILLIS = 300_000;

    private final Map<Token, Long> appliedAtMillis = new HashMap<>();

    @Override
    public void applied(Step step) {
        if (!(step.command() instanceof Command.Idempotent once)) {
            return;
        }
        var changed = new ArrayList<Object>();
        step.after().services().forEachChange(step.before().services(), (key, _) -> changed.add(key));
        step.after().taskDefinitions().forEachChange(step.before().taskDefinitions(), (key, _) -> changed.add(key));
        if (!changed.isEmpty()) {
            long now = step.after().nowMillis();
            Long earlier = appliedAtMillis.put(once.call(), now);
            unless(
                    earlier == null || now - earlier >= RETRY_WINDOW_MILLIS,
                    "a retry of %s has changed %s",
                    once.call(),
                    changed);
        }
    }
}
