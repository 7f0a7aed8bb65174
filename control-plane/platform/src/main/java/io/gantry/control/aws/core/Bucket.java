package io.gantry.control.aws.core;

import org.jspecify.annotations.Nullable;

/**
 * Tokens that requests take and time brings back.
 *
 * @param tokens how many there were at {@code atNanos}; below 0 if others have taken too many
 * @param atNanos by a clock that never jumps; readings of it may come in any order
 */
public record Bucket(double tokens, long atNanos) {
    private static final double NANOS_PER_SECOND = 1e9;

    /** One that nothing was taken from yet. */
    public static Bucket full(Limit limit, long nowNanos) {
        return new Bucket(limit.burst(), nowNanos);
    }

    /** What remains after a request; null if there is no token for it. */
    public @Nullable Bucket take(Limit limit, long nowNanos) {
        Bucket now = refilled(limit, nowNanos);
        return now.tokens < 1 ? null : new Bucket(now.tokens - 1, now.atNanos);
    }

    /** What remains after requests that others have let through already. */
    public Bucket takenElsewhere(Limit limit, int taken, long nowNanos) {
        Bucket now = refilled(limit, nowNanos);
        // Bounded, so that whatever others tell, requests are let through again in a while.
        return new Bucket(Math.max(-limit.burst(), now.tokens - taken), now.atNanos);
    }

    /** Whether it is as if nothing had ever been taken. */
    public boolean isFull(Limit limit, long nowNanos) {
        return refilled(limit, nowNanos).tokens >= limit.burst();
    }

    private Bucket refilled(Limit limit, long nowNanos) {
        long passed = nowNanos - atNanos;
        return passed <= 0
                ? this
                : new Bucket(Math.min(limit.burst(), tokens + passed / NANOS_PER_SECOND * limit.perSecond()), nowNanos);
    }
}
