package io.gantry.control.aws.core;

import java.time.Duration;
import java.util.Locale;

/**
 * Names the blobs of one service. An id contains the time of its creation, and the state accepts a blob only shortly
 * after that. An older blob that no row uses is therefore safe to delete.
 */
public record BlobIds(String prefix) {
    private static final long COMMIT_WINDOW_MILLIS = Duration.ofMinutes(2).toMillis();
    private static final int TIME_DIGITS = 15;
    private static final int RANDOM_DIGITS = 16;

    public String id(long nowMillis, long random) {
        return String.format(Locale.ROOT, "%s%015d-%016x", prefix, nowMillis, random);
    }

    public boolean isId(String text) {
        return text.matches(prefix + "\\d{15}-[0-9a-f]{16}(-\\d+)?");
    }

    public long createdAtMillis(String id) {
        return Long.parseLong(id, prefix.length(), prefix.length() + TIME_DIGITS, 10);
    }

    /** Whether a new row may still use a blob. */
    public boolean canCommit(String id, long nowMillis) {
        return nowMillis - createdAtMillis(id) <= COMMIT_WINDOW_MILLIS;
    }

    /** The id without the index that the blobs of a {@link Content} add to it. */
    public String withoutIndex(String id) {
        return id.substring(0, prefix.length() + TIME_DIGITS + 1 + RANDOM_DIGITS);
    }
}
