package io.gantry.common.time;

import java.time.Instant;

/** What time it is. */
public interface Clock {

    /** Milliseconds since the epoch; may jump when the machine's clock is set. */
    long nowMillis();

    /** The time that it will show once it follows a step of the machine's clock; clients may have that already. */
    default long pendingMillis() {
        return nowMillis();
    }

    /** Nanoseconds from an arbitrary start; never jumps. For measuring durations on one machine. */
    long nanoTime();

    /** How long the machine has been suspended since it started, which {@link #nanoTime} does not count. */
    default long suspendedMillis() {
        return 0;
    }

    default Instant now() {
        return Instant.ofEpochMilli(nowMillis());
    }

    /** The machine's own clock. */
    static Clock system() {
        return SystemClock.INSTANCE;
    }
}
