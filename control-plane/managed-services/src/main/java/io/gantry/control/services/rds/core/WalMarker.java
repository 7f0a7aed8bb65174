package io.gantry.control.services.rds.core;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A commit of Gantry's own, at which a recovery can stop. PostgreSQL fails one whose target no commit follows.
 *
 * @param end the position after it
 * @param millis a time just before it, by the clock that stamps the commits
 * @param throughMillis no other transaction ended between {@code millis} and this
 */
public record WalMarker(Timeline timeline, long end, long millis, long throughMillis) {

    private static final String LSN = "([0-9A-F]{1,7}/[0-9A-F]{1,8})";
    private static final Pattern MARKER = Pattern.compile("(0[0-9A-F]{7}) " + LSN + " ([0-9]{1,15}) ([0-9]{1,15})");
    private static final Pattern FORK = Pattern.compile("([0-9]{1,9})\t" + LSN);

    /** Reads the output of the script's {@code mark_wal}; null for any other text. */
    public static @Nullable WalMarker parse(String output) {
        Matcher marker = MARKER.matcher(output.lines().findFirst().orElse(""));
        var forks = new ArrayList<Timeline.Fork>();
        for (String line : output.lines().skip(1).toList()) {
            Matcher fork = FORK.matcher(line);
            if (!fork.matches()) {
                return null;
            }
            forks.add(new Timeline.Fork(Integer.parseInt(fork.group(1)), Wal.parse(fork.group(2))));
        }
        return marker.matches()
                ? new WalMarker(
                        new Timeline(Wal.timelineOf(marker.group(1)), List.copyOf(forks)),
                        Wal.parse(marker.group(2)),
                        Long.parseLong(marker.group(3)),
                        Long.parseLong(marker.group(4)))
                : null;
    }
}
