package io.gantry.common.model;

import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * How often a kept volume gets an automatic snapshot.
 *
 * @param generations how many completed ones are kept
 */
public record SnapshotPolicy(Duration interval, int generations) {
    public static final String TAG = "gantry:volume-snapshots";
    public static final String OFF = "off";
    public static final String FORM =
            "off, or an interval from 5m to 30d, optionally with the 1 to 100 snapshots to keep, such as 15m, 6h or 1d/7";
    public static final SnapshotPolicy DEFAULT = new SnapshotPolicy(Duration.ofHours(1), 3);

    private static final Pattern VALUE = Pattern.compile("([0-9]{1,5})([mhd])(?:/(100|[1-9][0-9]?))?");
    private static final Duration MIN_INTERVAL = Duration.ofMinutes(5);
    private static final Duration MAX_INTERVAL = Duration.ofDays(30);

    public static boolean isValid(String value) {
        return value.equals(OFF) || parse(value) != null;
    }

    /** Null for {@link #OFF} and for an invalid value. */
    public static @Nullable SnapshotPolicy parse(String value) {
        Matcher parts = VALUE.matcher(value);
        if (!parts.matches()) {
            return null;
        }
        long count = Long.parseLong(parts.group(1));
        Duration interval = switch (parts.group(2)) {
            case "m" -> Duration.ofMinutes(count);
            case "h" -> Duration.ofHours(count);
            default -> Duration.ofDays(count);
        };
        return interval.compareTo(MIN_INTERVAL) < 0 || interval.compareTo(MAX_INTERVAL) > 0
                ? null
                : new SnapshotPolicy(
                        interval, parts.group(3) == null ? DEFAULT.generations : Integer.parseInt(parts.group(3)));
    }
}
