package io.gantry.control.aws.core;

import io.gantry.common.check.Check;

/**
 * How many requests there may be.
 *
 * @param burst at once, after a time without any
 * @param perSecond in the long run
 */
public record Limit(int burst, double perSecond) {
    public Limit {
        Check.that(burst >= 1 && perSecond > 0, "a limit that lets nobody through");
    }

    /** So many times as high; at least one request gets through. */
    public Limit times(double factor) {
        return new Limit((int) Math.max(1, Math.round(burst * factor)), perSecond * factor);
    }
}
