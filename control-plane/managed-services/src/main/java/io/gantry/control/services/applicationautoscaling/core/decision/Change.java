package io.gantry.control.services.applicationautoscaling.core.decision;

/**
 * A change of the desired count.
 *
 * @param policy the name of the policy that made it; empty if none did
 */
public record Change(long atMillis, int from, int to, String policy) {
    public static final Change NONE = new Change(0, 0, 0, "");

    boolean isScaleOut() {
        return to > from;
    }

    boolean isWithin(int seconds, long nowMillis) {
        return nowMillis < atMillis + 1_000L * seconds;
    }
}
