package io.gantry.simulator.check;

import static io.gantry.simulator.rule.InvariantViolation.unless;

import io.gantry.simulator.history.Linearizability;
import io.gantry.simulator.history.Recorder;
import io.gantry.simulator.history.Register;
import io.gantry.simulator.history.Register.Action;
import io.gantry.simulator.history.Violation;
import io.gantry.simulator.node.World;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Checks that calls are linearizable, whichever node answers: each takes effect at one moment between its start and its
 * end.
 */
public final class AnswersAgree implements Invariant {

    /** The value of a register before its first write. */
    public static final String NOTHING = "";

    private final Recorder<Action<String>, String> registers;

    /** Creates the check with an empty history. */
    public AnswersAgree(LongSupplier nanoTime) {
        registers = new Recorder<>(nanoTime);
    }

    /** The recorder for every call that reads or writes a register; each value must be written only once. */
    public Recorder<Action<String>, String> registers() {
        return registers;
    }

    @Override
    public void converged(World world) {
        List<Violation> violations = Linearizability.violations(new Register<>(NOTHING), registers.calls());
        unless(violations.isEmpty(), "%s", violations);
    }
}
