package io.gantry.simulator.rule;

/** Signals that an invariant does not hold. */
public final class Broken extends RuntimeException {
    private static final long serialVersionUID = 1;

    public Broken(String what) {
        super(what);
    }

    /** A copy whose message starts with the invariant's name. */
    public Broken named(String invariant) {
        return new Broken(invariant + ": " + getMessage());
    }

    @SuppressWarnings("AnnotateFormatMethod") // The annotation would need one more library.
    public static void unless(boolean holds, String what, Object... details) {
        if (!holds) {
            throw new Broken(what.formatted(details));
        }
    }
}
