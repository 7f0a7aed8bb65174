package io.gantry.control.services.logs.core;

import java.time.Duration;
import java.util.Locale;

/**
 * Names the blobs of log events. An id contains the time of its creation, and the state accepts a
 * blob only shortly after that. An older blob that no segment uses is therefore safe to delete.
 */
public final class LogBlobs {
    public static final String PREFIX = "logs-";

    private static final long COMMIT_WINDOW_MILLIS = Duration.ofMinutes(2).toMillis();
    private static final int TIME_DIGITS = 15;

    private LogBlobs() {}

    public static String id(long nowMillis, long random) {
        return String.format(Locale.ROOT, "%s%015d-%016x", PREFIX, nowMillis, random);
    }

    public static boolean isId(String text) {
        return text.matches(PREFIX + "\\d{15}-[0-9a-f]{16}");
    }

    static long createdAtMillis(String id) {
        return Long.parseLong(id, PREFIX.length(), PREFIX.length() + TIME_DIGITS, 10);
    }

    /** Whether a new segment may still use a blob. */
    public static boolean canCommit(String id, long nowMillis) {
        return nowMillis - createdAtMillis(id) <= COMMIT_WINDOW_MILLIS;
    }
}
