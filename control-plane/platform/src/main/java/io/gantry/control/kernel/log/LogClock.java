package io.gantry.control.kernel.log;

import io.gantry.common.time.Clock;

/**
 * What time it is in the log, which never goes back. Usually that is the time of this machine. After a leader whose
 * clock was ahead, the log's time goes on from where it is, a little slower than others, until the right time has
 * caught up: if it stood still, nothing would ever be due.
 */
public final class LogClock implements Clock {
    private static final int SLOWNESS = 10;

    private final Clock clock;
    private volatile Mark latest = new Mark(Long.MIN_VALUE, 0);

    /** A time that the log has carried, and when this machine heard of it. */
    private record Mark(long millis, long heardNanos) {}

    /** Knows of no log yet. */
    public LogClock(Clock clock) {
        this.clock = clock;
    }

    /** The log has carried a time. Called by the thread that applies it. */
    public void seen(long millis) {
        if (millis > nowMillis()) {
            latest = new Mark(millis, clock.nanoTime());
        }
    }

    @Override
    public long nowMillis() {
        Mark known = latest;
        long since = (clock.nanoTime() - known.heardNanos) / 1_000_000;
        long inLog = known.millis + since - since / SLOWNESS;
        return Math.max(clock.nowMillis(), inLog);
    }

    @Override
    public long nanoTime() {
        return clock.nanoTime();
    }
}
