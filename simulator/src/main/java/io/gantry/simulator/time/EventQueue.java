package io.gantry.simulator.time;

import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * The queue of future events, ordered by time and then by insertion. It is the only source of time in a simulation. Not
 * thread-safe.
 */
public final class EventQueue {
    /** 1 January 2027, midnight UTC. */
    private static final long DEFAULT_START_MILLIS = 1_798_761_600_000L;

    private final PriorityQueue<Entry> entries = new PriorityQueue<>();
    private final long startMillis;
    private long nowNanos;
    private long scheduled;
    private long executed;

    public EventQueue() {
        this(DEFAULT_START_MILLIS);
    }

    /**
     * Creates a queue that starts at the given time.
     *
     * @param startMillis since the epoch
     */
    public EventQueue(long startMillis) {
        this.startMillis = startMillis;
    }

    /** A scheduled event, which can be cancelled. */
    public static final class Entry implements Comparable<Entry> {
        private final long atNanos;
        private final long number;
        private @Nullable Runnable task;

        private Entry(long atNanos, long number, Runnable task) {
            this.atNanos = atNanos;
            this.number = number;
            this.task = task;
        }

        /** Leaves the entry in the queue without its task, which is cheaper than removing it. */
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

    /** The true wall-clock time, in milliseconds since the epoch. */
    public long nowMillis() {
        return startMillis + nowNanos / 1_000_000;
    }

    /** The number of events executed so far. */
    public long executed() {
        return executed;
    }

    /** Schedules a task; a time in the past means now. */
    public Entry at(long atNanos, Runnable task) {
        Entry entry = new Entry(Math.max(atNanos, nowNanos), scheduled++, task);
        entries.add(entry);
        return entry;
    }

    public Entry after(long nanos, Runnable task) {
        return at(nowNanos + nanos, task);
    }

    /**
     * Executes the next event.
     *
     * @return false if there is none before {@code endNanos}; time then advances to it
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
        executed++;
        if (task != null) {
            task.run();
        }
        return true;
    }
}
