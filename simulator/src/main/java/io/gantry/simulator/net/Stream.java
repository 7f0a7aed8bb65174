package io.gantry.simulator.net;

import io.gantry.simulator.time.EventQueue;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * One direction of a connection, as TCP makes it: everything arrives in order and once, though late if the way is cut
 * for a while, unless the connection ends before.
 */
public final class Stream {
    private static final long RESEND_NANOS = 200_000_000;
    private static final long MAX_RESEND_NANOS = 10_000_000_000L;

    private final Network network;
    private final EventQueue eventQueue;
    private final String from;
    private final String to;
    private final Queue<Runnable> stuck = new ArrayDeque<>();
    private long latestNanos;
    private boolean closed;

    Stream(Network network, EventQueue eventQueue, String from, String to) {
        this.network = network;
        this.eventQueue = eventQueue;
        this.from = from;
        this.to = to;
    }

    public void send(Runnable arrival) {
        long delay = network.delayNanos() + (network.isLossy() ? RESEND_NANOS : 0);
        latestNanos = Math.max(latestNanos, eventQueue.nowNanos() + delay);
        eventQueue.at(latestNanos, () -> arrive(arrival));
    }

    private void arrive(Runnable arrival) {
        if (closed) {
            return;
        }
        if (stuck.isEmpty() && network.passes(from, to)) {
            arrival.run();
            return;
        }
        stuck.add(arrival);
        if (stuck.size() == 1) {
            eventQueue.after(RESEND_NANOS, () -> resend(RESEND_NANOS));
        }
    }

    private void resend(long pauseNanos) {
        if (!closed && !network.passes(from, to)) {
            long next = Math.min(2 * pauseNanos, MAX_RESEND_NANOS);
            eventQueue.after(next, () -> resend(next));
            return;
        }
        while (!closed && !stuck.isEmpty()) {
            stuck.remove().run();
        }
    }

    /** Nothing arrives any more. */
    public void close() {
        closed = true;
        stuck.clear();
    }
}
