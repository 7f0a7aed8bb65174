package io.gantry.simulator.check;

import static io.gantry.simulator.rule.Broken.unless;

import io.gantry.simulator.history.Linearizability;
import io.gantry.simulator.history.Recorder;
import io.gantry.simulator.history.Register;
import io.gantry.simulator.history.Register.Action;
import io.gantry.simulator.history.Violation;
import io.gantry.simulator.node.World;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Whichever node answers, users see what a single copy of the data would show them: each call has taken effect at one
 * moment between its beginning and its end.
 */
public final class AnswersAgree implements Invariant {

    /** What a register holds that nobody has written yet. */
    public static final String NOTHING = "";

    private final Recorder<Action<String>, String> registers;

    /** Has seen no call yet. */
    public AnswersAgree(LongSupplier nanoTime) {
        registers = new Recorder<>(nanoTime);
    }

    /** To be told of every call that reads or writes a register; each value is written once. */
    public Recorder<Action<String>, String> registers() {
        return registers;
    }

    @Override
    public void settled(World world) {
        List<Violation> violations = Linearizability.violations(new Register<>(NOTHING), registers.calls());
        unless(violations.isEmpty(), "%s", violations);
    }
}
