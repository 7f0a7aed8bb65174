package io.gantry.control.services.ecs.agent;

import io.gantry.common.time.Clock;
import io.gantry.common.time.Timers;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.State;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.SequencedMap;
import java.util.SequencedSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets sessions send large states in turn, in short steps, and only while the earlier ones leave the node. So workers
 * that all connect at once neither fill its memory nor delay heartbeats. Called on the sessions' timers.
 */
final class LargeTransfers {
    static final long MAX_QUEUED_BYTES = 32 << 20;
    private static final Duration POLL = Duration.ofMillis(10);
    private static final Duration MAX_STEP = Duration.ofMillis(100);

    /** After this time, a transfer that makes others wait loses its session. */
    private static final Duration MAX_TRANSFER = Duration.ofSeconds(20);

    private static final Logger log = LoggerFactory.getLogger(LargeTransfers.class);

    private final Replica root;
    private final Clock clock;
    private final Timers timers;
    private final SequencedSet<WorkerSession> waiting = new LinkedHashSet<>();
    /** When each transfer began, the oldest first. */
    private final SequencedMap<WorkerSession, Long> sending = new LinkedHashMap<>();

    LargeTransfers(Replica root, Clock clock, Timers timers) {
        this.root = root;
        this.clock = clock;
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
        if (!hasRoom()) {
            var oldest = sending.firstEntry();
            if (clock.nanoTime() - oldest.getValue() > MAX_TRANSFER.toNanos()) {
                log.atWarn()
                        .addKeyValue("worker", oldest.getKey().worker())
                        .addKeyValue("waiting", waiting.size())
                        .log("a worker reads its networks too slowly while others wait for theirs");
                oldest.getKey().close("the agent reads its networks too slowly");
            }
            timers.after(POLL, this::next);
            return;
        }
        // One state for all sessions of a step, so that they share their patches, now and in their next turn.
        State state = root.state();
        long began = clock.nanoTime();
        try {
            do {
                WorkerSession session = waiting.removeFirst();
                sending.putLast(session, clock.nanoTime());
                session.reconcileLarge(state);
            } while (!waiting.isEmpty() && hasRoom() && clock.nanoTime() - began < MAX_STEP.toNanos());
        } finally {
            if (!waiting.isEmpty()) {
                timers.run(this::next);
            }
        }
    }

    private boolean hasRoom() {
        sending.keySet().removeIf(session -> session.isClosed() || session.queuedBytes() == 0);
        return sending.keySet().stream().mapToLong(WorkerSession::queuedBytes).sum() <= MAX_QUEUED_BYTES;
    }
}
