package io.gantry.control.events;

import io.gantry.common.time.Clock;
import io.gantry.control.events.EventStream.Beginning;
import io.gantry.control.services.ecs.core.event.EventId;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** One stream of events to one reader, who holds up nobody else. */
final class Delivery implements AutoCloseable {
    /** Shows both ends that the other one is there. */
    private static final Duration HEARTBEAT = Duration.ofSeconds(15);

    private final EventStore store;
    private final Clock clock;
    private final EventFilter filter;
    private final Beginning beginning;
    private final boolean follow;
    private final OutputStream out;
    private final EventReader reader;

    /** Up to which command events were sent or are known to the reader; -1 for who knows. */
    private long covered;

    /** After which event the reader may go on elsewhere; null before the first frame of some. */
    private @Nullable EventId reached;

    private long sentAt;

    Delivery(EventStore store, Clock clock, EventFilter filter, Beginning beginning, boolean follow, OutputStream out) {
        this.store = store;
        this.clock = clock;
        this.filter = filter;
        this.beginning = beginning;
        this.follow = follow;
        this.out = out;
        EventId after = beginning.after();
        this.covered = after == null ? -1 : after.sequence();
        this.reached = after;
        this.reader = after == null
                ? EventReader.since(store, beginning.sinceMillis())
                : EventReader.after(store, after.sequence());
    }

    /** Returns when there is no more to come, or this node closes. */
    void run() throws IOException {
        // At once, so that the reader knows that it is connected.
        beat();
        long end = follow ? Long.MAX_VALUE : store.through();
        boolean done = false;
        while (!store.isClosed() && !done) {
            // Before the look, so that what comes after it ends the wait.
            long seen = store.through();
            Frame frame = next();
            if (frame != null) {
                send(frame);
                done = frame.to() >= end;
            } else if (!follow) {
                return;
            } else {
                await(seen);
            }
            if (untilBeat().isNegative()) {
                beat();
            }
        }
    }

    private @Nullable Frame next() throws IOException {
        return reader.next(head -> head.to() >= covered && head.millis() >= beginning.sinceMillis());
    }

    private Duration untilBeat() {
        return HEARTBEAT.minusNanos(clock.nanoTime() - sentAt);
    }

    private void await(long seen) throws IOException {
        try {
            store.await(seen, untilBeat());
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("this node is closing");
        }
    }

    /** Tells too how far the reader is, who may have filtered out everything. */
    private void beat() throws IOException {
        send(ascii(reached == null ? ":\n\n" : ":\nid: " + reached + "\n\n"));
    }

    private void send(byte[] text) throws IOException {
        out.write(text);
        sentAt = clock.nanoTime();
    }

    private void send(Frame frame) throws IOException {
        var text = new ByteArrayOutputStream();
        if (covered >= 0 && frame.from() > covered) {
            text.writeBytes(missing(covered, frame.from()));
        }
        EventId after = beginning.after();
        for (Recorded event : frame.events()) {
            boolean news = after == null || event.id().compareTo(after) > 0;
            if (news && event.millis() >= beginning.sinceMillis() && filter.wants(event.told())) {
                text.writeBytes(ascii("id: " + event.id() + "\ndata: "));
                text.writeBytes(event.told().json());
                text.writeBytes(ascii("\n\n"));
            }
        }
        if (frame.to() > covered) {
            covered = frame.to();
            reached = EventId.endOf(covered);
        }
        if (text.size() > 0) {
            send(text.toByteArray());
        }
    }

    /** Says that this node does not know what happened between two commands. */
    private static byte[] missing(long after, long until) {
        return ascii("event: missing\ndata: {\"after\":\"%s\",\"until\":\"%s\"}\n\n"
                .formatted(EventId.endOf(after), EventId.endOf(until)));
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    @Override
    public void close() throws IOException {
        reader.close();
    }
}
