package io.gantry.simulator.time;

import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * What is going to happen, in the order of its time; things due at the same time in the order in which they were
 * entered. All time in a simulation comes from here. One thread at a time.
 */
public final class Agenda {
    /** When simulations usually begin: 1 January 2027, midnight UTC. */
    private static final long USUAL_START_MILLIS = 1_798_761_600_000L;

    private final PriorityQueue<Entry> entries = new PriorityQueue<>();
    private final long startMillis;
    private long nowNanos;
    private long entered;
    private long happened;

    public Agenda() {
        this(USUAL_START_MILLIS);
    }

    /**
     * An agenda that begins at a time of one's own.
     *
     * @param startMillis since the epoch
     */
    public Agenda(long startMillis) {
        this.startMillis = startMillis;
    }

    /** Something that is going to happen, unless it is cancelled. */
    public static final class Entry implements Comparable<Entry> {
        private final long atNanos;
        private final long number;
        private @Nullable Runnable task;

        private Entry(long atNanos, long number, Runnable task) {
            this.atNanos = atNanos;
            this.number = number;
            this.task = task;
        }

        /** Stays in its place as an empty line, which costs less than looking for it. */
        public void cancel() {
            task = null;
        }

        @Override
        public int compareTo(Entry other) {
            int order = Long.compare(atNanos, other.atNanos);
            return order != 0 ? order : Long.compare(number, other.number);
        }
    }

    /** Nanoseconds since the simulation began. */
    public long nowNanos() {
        return nowNanos;
    }

    /** What time it is by a clock that is right, in milliseconds since the epoch. */
    public long nowMillis() {
        return startMillis + nowNanos / 1_000_000;
    }

    /** How many things have happened so far. */
    public long happened() {
        return happened;
    }

    /** Enters something for a time; what is past is due at once. */
    public Entry at(long atNanos, Runnable task) {
        Entry entry = new Entry(Math.max(atNanos, nowNanos), entered++, task);
        entries.add(entry);
        return entry;
    }

    public Entry after(long nanos, Runnable task) {
        return at(nowNanos + nanos, task);
    }

    /**
     * Lets the next thing happen.
     *
     * @return false if there is none before {@code endNanos}; then it is that time
     */
    public boolean next(long endNanos) {
        Entry next = entries.peek();
        while (next != null && next.task == null) {
            entries.remove();
            next = entries.peek();
        }
        if (next == null || next.atNanos >= endNanos) {
            nowNanos = Math.max(nowNanos, endNanos);
            return false;
        }
        entries.remove();
        Runnable task = next.task;
        nowNanos = next.atNanos;
        happened++;
        if (task != null) {
            task.run();
        }
        return true;
    }
}
