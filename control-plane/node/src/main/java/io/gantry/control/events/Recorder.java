package io.gantry.control.events;

import io.gantry.common.time.Clock;
import io.gantry.control.events.Backlog.Span;
import io.gantry.control.events.Neighbours.Neighbour;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.api.EventForm;
import io.gantry.control.services.ecs.core.event.EventDeriver;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes events of what this node applies and keeps them, on a thread of its own. What it could not see, as the node was
 * down or had too much to do, it asks of other nodes.
 */
final class Recorder implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Recorder.class);

    /** So much is held back at most, before it is packed. */
    private static final int FRAME_BYTES = 256 << 10;

    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final Duration PATIENCE = Duration.ofSeconds(3);
    private static final int ROUNDS = 3;

    private final Backlog backlog;
    private final EventStore store;
    private final Clock clock;
    private final Thread thread = Thread.ofPlatform().daemon().name("events").unstarted(this::run);
    private volatile Neighbours neighbours = Neighbours.NONE;
    private volatile boolean closing;
    private FrameMaker next;
    private long lastWrite;
    private boolean failing;
    private boolean abandoned;

    Recorder(Backlog backlog, EventStore store, Clock clock) {
        this.backlog = backlog;
        this.store = store;
        this.clock = clock;
        this.next = new FrameMaker(store.through());
    }

    void start(Neighbours others) {
        neighbours = others;
        thread.start();
    }

    private void run() {
        while (!abandoned && (!closing || !backlog.isEmpty())) {
            Span span = backlog.take(PAUSE);
            try {
                if (span != null) {
                    record(span);
                }
                if (next.bytes() >= FRAME_BYTES || backlog.isEmpty()) {
                    write(closing);
                }
                failing = false;
            } catch (IOException | RuntimeException | Error failure) {
                giveUp(failure);
            }
        }
        if (!abandoned) {
            finish();
        }
    }

    /** Events are no reason to stop a node. Those that are lost here show as a gap. */
    private void giveUp(Throwable failure) {
        next = new FrameMaker(Math.max(next.to(), store.through()));
        if (!failing) {
            failing = true;
            log.atError().setCause(failure).log("events cannot be kept; some are missing here");
        }
    }

    private void finish() {
        try {
            write(true);
        } catch (IOException failure) {
            giveUp(failure);
        }
    }

    private void record(Span span) throws IOException {
        ClusterState before = ClusterState.of(span.before());
        if (before.sequence() > next.to()) {
            write(true);
            fill(before);
            next = new FrameMaker(before.sequence());
            if (closing && store.through() < before.sequence()) {
                // Asked again after the next start, which what comes later would prevent.
                abandoned = true;
                return;
            }
        }
        for (State state : span.after()) {
            ClusterState after = ClusterState.of(state);
            // A node that has been started again applies some commands again.
            if (after.sequence() > next.to()) {
                add(before, after);
            }
            before = after;
        }
    }

    private void add(ClusterState before, ClusterState after) {
        EventDeriver.everywhere(before, after, (state, events) -> {
            var form = new EventForm(state);
            events.forEach((id, each) -> next.add(new Recorded(id, after.nowMillis(), form.of(id, each))));
        });
        next.cover(after.sequence(), after.nowMillis());
    }

    /** Writes what was gathered. That nothing has happened is written once in a while. */
    private void write(boolean atOnce) throws IOException {
        long now = clock.nanoTime();
        if (next.hasNews() && (atOnce || next.events() > 0 || now - lastWrite > PAUSE.toNanos())) {
            Frame frame = next.finish();
            next = new FrameMaker(next.to());
            lastWrite = now;
            store.append(frame);
        }
    }

    /** Gets from others what has happened before a state and is not here. */
    private void fill(ClusterState state) {
        long missing = store.through();
        List<Neighbour> others = neighbours.of(state);
        for (int round = 0; round < ROUNDS && store.through() < state.sequence(); round++) {
            if (round > 0) {
                LockSupport.parkNanos(this, PAUSE.toNanos());
            }
            boolean answered = true;
            for (Neighbour each : others) {
                answered &= store.through() >= state.sequence() || copy(each, state.sequence());
            }
            if (answered || closing) {
                break;
            }
        }
        if (!others.isEmpty()) {
            log.atInfo()
                    .addKeyValue("after", missing)
                    .addKeyValue("until", state.sequence())
                    .addKeyValue("found", store.through())
                    .log("asked other nodes for events that this one has not seen");
        }
    }

    /** Returns whether the other node has sent all that it has. */
    private boolean copy(Neighbour other, long until) {
        try (InputStream in = other.events(store.through(), until)) {
            Frame frame = Frame.read(in);
            while (frame != null && !closing) {
                if (frame.to() > store.through() && frame.from() < until) {
                    store.append(frame.within(store.through(), until));
                }
                frame = Frame.read(in);
            }
            return true;
        } catch (IOException failure) {
            log.atDebug().setCause(failure).log("another node has not sent its events");
            return false;
        }
    }

    /** Keeps what has been applied by now. */
    @Override
    public void close() {
        closing = true;
        LockSupport.unpark(thread);
        try {
            thread.join(PATIENCE);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
