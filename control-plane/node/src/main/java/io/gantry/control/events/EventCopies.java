package io.gantry.control.events;

import io.gantry.control.operator.OperatorDownload;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.time.Duration;
import tools.jackson.databind.JsonNode;

/** Sends what this node has kept to another one, which has missed it. */
final class EventCopies implements OperatorDownload {
    /** This node may not have written yet what it has applied. */
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    private final EventStore store;

    EventCopies(EventStore store) {
        this.store = store;
    }

    @Override
    public Content open(JsonNode request) {
        long after = request.path("after").asLong(0);
        long until = request.path("until").asLong(0);
        return out -> send(after, until, out);
    }

    private void send(long after, long until, OutputStream out) throws IOException {
        try (EventReader reader = EventReader.after(store, after)) {
            store.await(until - 1, PATIENCE);
            Frame frame = reader.next(head -> head.to() > after);
            while (frame != null && frame.from() < until) {
                out.write(frame.written().array());
                frame = reader.next(head -> true);
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("this node is closing");
        }
    }
}
