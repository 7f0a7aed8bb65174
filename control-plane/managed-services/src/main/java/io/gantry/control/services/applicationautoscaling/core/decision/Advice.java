package io.gantry.control.services.applicationautoscaling.core.decision;

import java.util.Locale;

/** What one policy wants, and why. */
public record Advice(Advice.Kind kind, int count, String policy, String cause) {
    public static final Advice NONE = new Advice(Kind.ABSTAIN, 0, "", "");

    /** Prevents a scale-in by target tracking. */
    public static final Advice KEEP = new Advice(Kind.KEEP, 0, "", "");

    /** How an advice combines with others. */
    public enum Kind {
        /** At least this count; prevents every scale-in. */
        OUT,
        /** At least this count; also limits a scale-in. */
        FLOOR,
        /** Down to this count, if all target tracking policies agree. */
        TRACKED_IN,
        /** Down to this count, unless a policy wants more tasks. */
        STEP_IN,
        KEEP,
        ABSTAIN
    }

    static Advice out(int count, String policy, String cause) {
        return new Advice(Kind.OUT, count, policy, cause);
    }

    static String format(double value) {
        return String.format(Locale.ROOT, "%.3f", value).replaceFirst("\\.?0+$", "");
    }
}
