package io.gantry.simulator.rule;

/** Signals that an invariant does not hold. */
public final class InvariantViolation extends RuntimeException {
    private static final long serialVersionUID = 1;

    public InvariantViolation(String what) {
        super(what);
    }

    /** A copy whose message starts with the invariant's name. */
    public InvariantViolation named(String invariant) {
        return new InvariantViolation(invariant + ": " + getMessage());
    }

    @SuppressWarnings("AnnotateFormatMethod") // The annotation would need one more library.
    public static void unless(boolean holds, String what, Object... details) {
        if (!holds) {
            throw new InvariantViolation(what.formatted(details));
        }
    }
}
