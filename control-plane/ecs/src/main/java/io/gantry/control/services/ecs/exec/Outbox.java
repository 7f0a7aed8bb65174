package io.gantry.control.services.ecs.exec;

import io.gantry.common.time.Clock;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Numbered messages on their way to a client, until it has acknowledged them. */
final class Outbox {
    private static final long INITIAL_TIMEOUT_NANOS = 200_000_000;
    private static final int MAX_BACKOFF_SHIFT = 2;

    private final Clock clock;
    private final Consumer<byte[]> line;
    private final NavigableMap<Long, Sent> messages = new TreeMap<>();
    private boolean connected;
    private long bytes;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Sent(byte[] message, long atNanos, int times) {}

    /**
     * Creates an empty, disconnected outbox.
     *
     * @param line takes messages while a client is connected
     */
    Outbox(Clock clock, Consumer<byte[]> line) {
        this.clock = clock;
        this.line = line;
    }

    /** Sends everything that has not been acknowledged. */
    void connected() {
        connected = true;
        messages.replaceAll((_, sent) -> send(sent));
    }

    void disconnected() {
        connected = false;
    }

    boolean isConnected() {
        return connected;
    }

    void add(long number, byte[] message) {
        bytes += message.length;
        messages.put(number, send(new Sent(message, clock.nanoTime(), 0)));
    }

    private Sent send(Sent sent) {
        if (!connected) {
            return sent;
        }
        line.accept(sent.message());
        return new Sent(sent.message(), clock.nanoTime(), sent.times() + 1);
    }

    void acknowledged(long number) {
        Sent sent = messages.remove(number);
        if (sent != null) {
            bytes -= sent.message().length;
        }
    }

    /**
     * Repeats the oldest message if it should have been acknowledged by now. Clients drop what they are not prepared
     * for, but keep what comes after it.
     */
    void repeat() {
        Map.Entry<Long, Sent> oldest = messages.firstEntry();
        if (!connected || oldest == null) {
            return;
        }
        Sent sent = oldest.getValue();
        long timeout = INITIAL_TIMEOUT_NANOS << Math.clamp(sent.times() - 1, 0, MAX_BACKOFF_SHIFT);
        if (clock.nanoTime() - sent.atNanos() >= timeout) {
            messages.put(oldest.getKey(), send(sent));
        }
    }

    boolean isEmpty() {
        return messages.isEmpty();
    }

    long bytes() {
        return bytes;
    }
}
