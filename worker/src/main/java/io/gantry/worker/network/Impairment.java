package io.gantry.worker.network;

import io.gantry.common.model.IpRange;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A fault that loses, delays or throttles the packets that a task sends to its peers.
 *
 * @param id tells it from the task's other impairments, from 1 to {@link #MAX_ID}
 * @param exempt takes precedence over {@code peers}
 * @param flowsPercent the share of connections that it applies to
 * @param lifetime after which the kernel ends it; null if it lasts until it is stopped
 */
public record Impairment(
        int id,
        List<IpRange> peers,
        List<IpRange> exempt,
        int flowsPercent,
        Effect effect,
        @Nullable Duration lifetime) {
    public static final int MAX_ID = 0xfffe;

    /** Older versions of tc overflow at 274 seconds. */
    public static final Duration MAX_DELAY = Duration.ofMinutes(4);

    /** What happens to the packets. Zero turns a part off. */
    public record Effect(double lossPercent, Duration delay, Duration jitter, long bitsPerSecond) {
        public static Effect loss(int percent) {
            return new Effect(percent, Duration.ZERO, Duration.ZERO, 0);
        }

        public boolean delays() {
            return !delay.isZero() || !jitter.isZero();
        }

        boolean queues() {
            return delays() || bitsPerSecond > 0;
        }
    }

    /** Identifies the impairment with this id among the faults of its task. */
    public static String name(int id) {
        return "impairment_" + id;
    }
}
