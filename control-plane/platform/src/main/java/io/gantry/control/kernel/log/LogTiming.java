package io.gantry.control.kernel.log;

import java.time.Duration;

/**
 * The timeouts of the replicated log.
 *
 * @param election silence after which a leader is replaced
 * @param heartbeat time between a leader's messages to an idle follower
 * @param submit bound of {@code submit}, {@code await} and {@code catchUp}
 */
public record LogTiming(Duration election, Duration heartbeat, Duration submit) {

    /** For nodes in one region. */
    public static final LogTiming DEFAULT =
            new LogTiming(Duration.ofSeconds(1), Duration.ofMillis(75), Duration.ofMillis(4_500));
}
