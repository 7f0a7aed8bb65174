package io.gantry.control.events;

import io.gantry.control.kernel.log.ApplyListener;
import io.gantry.control.kernel.state.State;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * What has been applied and not been looked at yet, for one thread that looks. States share nearly all that they
 * consist of, but each holds on to what it has replaced; so there is a limit, beyond which some are left out.
 */
final class Backlog implements ApplyListener {
    private static final int MOST_STATES = 20_000;

    /** Gathers what follows soon, so that one look and one write do for many commands. */
    private static final Duration LINGER = Duration.ofMillis(10);

    private final Queue<Span> spans = new ConcurrentLinkedQueue<>();
    private final AtomicInteger states = new AtomicInteger();
    private volatile @Nullable Thread waiting;

    /** An entry of the log. */
    record Span(State before, List<State> after) {}

    @Override
    public void applied(State before, List<State> after) {
        if (states.get() >= MOST_STATES) {
            return;
        }
        states.addAndGet(after.size());
        spans.add(new Span(before, after));
        Thread sleeper = waiting;
        if (sleeper != null) {
            waiting = null;
            LockSupport.unpark(sleeper);
        }
    }

    /** The next one; null if there is none for so long, or the thread was interrupted. */
    @Nullable Span take(Duration limit) {
        if (spans.isEmpty()) {
            waiting = Thread.currentThread();
            if (spans.isEmpty()) {
                LockSupport.parkNanos(this, limit.toNanos());
            }
            waiting = null;
            if (!spans.isEmpty()) {
                LockSupport.parkNanos(this, LINGER.toNanos());
            }
        }
        Span next = spans.poll();
        if (next != null) {
            states.addAndGet(-next.after().size());
        }
        return next;
    }

    boolean isEmpty() {
        return spans.isEmpty();
    }
}
