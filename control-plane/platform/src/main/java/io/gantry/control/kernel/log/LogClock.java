package io.gantry.control.kernel.log;

import io.gantry.common.time.Clock;
import java.time.Duration;

/**
 * The time with which a leader stamps entries. Usually that is the time of this node. While the log is ahead of that,
 * it goes on from where it is, a little slower than others: if it stood still, nothing would ever be due.
 */
public final class LogClock implements Clock {
    /** A log that is further ahead is set back. One that is not lets the node's time catch up. */
    public static final Duration MAX_LEAD = Duration.ofMinutes(1);

    private static final int SLOWNESS = 10;

    private final NodeClock node;
    private volatile Mark latest;
    private volatile boolean rewinding;

    /** A time that the log has carried, and when this machine heard of it. */
    private record Mark(long millis, long heardNanos) {}

    /** Knows of no log yet. */
    public LogClock(Clock machine) {
        node = new NodeClock(machine);
        latest = new Mark(0, machine.nanoTime());
    }

    public NodeClock node() {
        return node;
    }

    /** The log has carried a time. Called by the thread that applies it. */
    public void seen(long millis) {
        boolean rewound = millis < inLog() - MAX_LEAD.toMillis() / 2;
        if (rewound || millis > nowMillis()) {
            latest = new Mark(millis, node.nanoTime());
        }
    }

    /** Whether the log is more than {@link #MAX_LEAD} ahead of this node's time. */
    public boolean isFarAhead() {
        return inLog() - node.nowMillis() > MAX_LEAD.toMillis();
    }

    /** Whether to give the node's time even if the log is ahead. */
    public void setRewinding(boolean now) {
        rewinding = now;
    }

    private long inLog() {
        Mark known = latest;
        long since = (node.nanoTime() - known.heardNanos) / 1_000_000;
        return known.millis + since - since / SLOWNESS;
    }

    @Override
    public long nowMillis() {
        return rewinding ? node.nowMillis() : Math.max(node.nowMillis(), inLog());
    }

    @Override
    public long nanoTime() {
        return node.nanoTime();
    }
}
