package io.gantry.control.services.ecs.core.state;

import io.gantry.control.kernel.state.Rewind;
import org.jspecify.annotations.Nullable;

/**
 * The tasks that a worker failed to start, although another worker started their like, since it last started one. From
 * {@link #LIMIT} on, the worker is <em>failing</em>: it is excluded from placement for a while, and then gets one trial
 * task at a time.
 *
 * @param lastError the stop reason of the latest
 * @param exclusions how often it was excluded for them; each exclusion lasts twice as long
 * @param excludedAtMillis when the latest exclusion began; 0 for never
 */
public record FailedStarts(
        int count, String lastError, int exclusions, long excludedAtMillis, long excludedUntilMillis) {
    private static final int LIMIT = 3;
    private static final long FIRST_EXCLUSION_MILLIS = 60_000;
    private static final long MAX_EXCLUSION_MILLIS = 10 * 60_000;
    private static final FailedStarts NONE = new FailedStarts(0, "", 0, 0, 0);

    /** Adds failures to those that are known, if any, and excludes a worker that is failing. */
    public static FailedStarts plus(@Nullable FailedStarts known, int more, String error, long nowMillis) {
        FailedStarts old = known == null ? NONE : known;
        int count = old.count + more;
        if (count < LIMIT) {
            return new FailedStarts(count, error, 0, 0, 0);
        }
        long millis = Math.min(MAX_EXCLUSION_MILLIS, FIRST_EXCLUSION_MILLIS << Math.min(old.exclusions, 10));
        return new FailedStarts(count, error, old.exclusions + 1, nowMillis, nowMillis + millis);
    }

    public boolean overLimit() {
        return count >= LIMIT;
    }

    /** Excludes the worker for the shortest time, as the trial task may be at fault itself. */
    public FailedStarts afterFailedTrial(long nowMillis) {
        long until = Math.max(excludedUntilMillis, nowMillis + FIRST_EXCLUSION_MILLIS);
        return new FailedStarts(count, lastError, exclusions, nowMillis, until);
    }

    /** For plans only: the worker has been given its trial task. */
    FailedStarts duringTrial() {
        return overLimit() ? new FailedStarts(count, lastError, exclusions, excludedAtMillis, Long.MAX_VALUE) : this;
    }

    FailedStarts rewound(Rewind rewind) {
        return new FailedStarts(
                count, lastError, exclusions, rewind.shift(excludedAtMillis), rewind.shift(excludedUntilMillis));
    }

    public boolean excludedAt(long millis) {
        return excludedAtMillis < millis && millis < excludedUntilMillis;
    }

    /** Follows the name of the worker, in explanations. */
    public String describe(long nowMillis) {
        String next = nowMillis < excludedUntilMillis
                ? "gets a trial task in %d s".formatted(Math.ceilDiv(excludedUntilMillis - nowMillis, 1_000))
                : "gets one trial task at a time";
        return "failed to start %d tasks that other workers start, and %s (last error: %s)"
                .formatted(count, next, lastError);
    }
}
