package io.gantry.control.services.ecs.agent;

import io.gantry.common.time.Timers;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.Set;

/**
 * Lets sessions send large states one at a time, each in a task of its own, and only while the earlier ones leave the
 * node. So workers that all connect at once neither fill its memory nor delay heartbeats. Called on the sessions'
 * timers.
 */
final class LargeTransfers {
    static final long MAX_QUEUED_BYTES = 32 << 20;
    private static final Duration POLL = Duration.ofMillis(10);

    private final Timers timers;
    private final SequencedSet<WorkerSession> waiting = new LinkedHashSet<>();
    private final Set<WorkerSession> sending = new HashSet<>();

    LargeTransfers(Timers timers) {
        this.timers = timers;
    }

    /** Calls {@link WorkerSession#reconcileLarge} when it is the session's turn. */
    void add(WorkerSession session) {
        if (waiting.add(session) && waiting.size() == 1) {
            timers.run(this::next);
        }
    }

    boolean contains(WorkerSession session) {
        return waiting.contains(session);
    }

    private void next() {
        sending.removeIf(session -> session.isClosed() || session.queuedBytes() == 0);
        if (sending.stream().mapToLong(WorkerSession::queuedBytes).sum() > MAX_QUEUED_BYTES) {
            timers.after(POLL, this::next);
            return;
        }
        WorkerSession session = waiting.removeFirst();
        sending.add(session);
        try {
            session.reconcileLarge();
        } finally {
            if (!waiting.isEmpty()) {
                timers.run(this::next);
            }
        }
    }
}
