package io.gantry.worker.balancer;

import io.netty.channel.ChannelConfig;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Queues the body of one request until a target has taken it, and stops the client while the queue is full. */
final class Upload {
    /** The read that fills the queue may add as much again. */
    private static final int MAX_QUEUED_BYTES = 64 << 10;

    /** The objects of a queued chunk, which count when a client sends tiny ones. */
    private static final int CHUNK_OVERHEAD_BYTES = 256;

    /** What an HTTP/2 client may still send on a paused stream. */
    private static final int STREAM_WINDOW_BYTES = 64 << 10;

    private final Exchange exchange;
    private final QueuedUploads all;
    private final Runnable onWritten;
    private final List<Buffer> unsent = new ArrayList<>(0);
    private @Nullable Function<Buffer, Future<Void>> target;
    private long queuedBytes;
    private boolean paused;
    private boolean inputStopped;
    private boolean received;
    private boolean closed;

    /** Runs {@code onWritten} when the request has ended and none of its body is queued. */
    Upload(Exchange exchange, Runnable onWritten) {
        this.exchange = exchange;
        this.onWritten = onWritten;
        all = exchange.frontend.balancer.uploads;
    }

    void start() {
        exchange.request.handler(this::add).endHandler(_ -> {
            received = true;
            resume();
            endIfWritten();
        });
    }

    /** Writes the chunks that have arrived, and all later ones; null keeps the later ones for another target. */
    void sendTo(@Nullable Function<Buffer, Future<Void>> next) {
        target = next;
        while (target != null && !unsent.isEmpty()) {
            write(target, unsent.removeFirst());
        }
    }

    boolean isQueued() {
        return queuedBytes > 0;
    }

    /** Takes all that a client had sent before it closed. */
    void readRest() {
        inputStopped = true;
        resume();
    }

    private void add(Buffer chunk) {
        if (closed) {
            return;
        }
        count(size(chunk));
        if (target == null) {
            unsent.add(chunk);
        } else {
            write(target, chunk);
        }
        if (queuedBytes > MAX_QUEUED_BYTES && !inputStopped) {
            pause();
        }
        all.enforceLimit();
    }

    private void write(Function<Buffer, Future<Void>> to, Buffer chunk) {
        int size = size(chunk);
        // No drain handler is called after a failed write, or after the response has ended.
        to.apply(chunk).onComplete(_ -> {
            if (!closed) {
                exchange.touch();
                count(-size);
                if (queuedBytes <= MAX_QUEUED_BYTES / 2) {
                    resume();
                }
                endIfWritten();
            }
        });
    }

    private static int size(Buffer chunk) {
        return chunk.length() + CHUNK_OVERHEAD_BYTES;
    }

    private void count(long bytes) {
        queuedBytes += bytes;
        all.set(this, queuedBytes + (paused && exchange.client.isHttp2() ? STREAM_WINDOW_BYTES : 0), bytes < 0);
    }

    private void endIfWritten() {
        if (received && queuedBytes == 0 && !closed) {
            closed = true;
            onWritten.run();
        }
    }

    /** Stops an HTTP/1 connection itself, because a paused request of Vert.x queues megabytes. */
    private void pause() {
        if (exchange.client.isHttp2()) {
            paused = true;
            exchange.request.pause();
            count(0);
        } else if (clientConfig().isAutoRead()) {
            paused = true;
            clientConfig().setAutoRead(false);
        }
    }

    private void resume() {
        if (!paused) {
            return;
        }
        paused = false;
        count(0);
        if (!exchange.client.isHttp2()) {
            clientConfig().setAutoRead(true);
        } else if (!exchange.request.isEnded()) {
            exchange.request.resume();
        }
    }

    private ChannelConfig clientConfig() {
        return Sockets.channel(exchange.client.connection).config();
    }

    /** Ends the exchange to make room for other uploads. */
    void reject() {
        if (exchange.response.ended()) {
            // The connection may already carry the next request.
            exchange.abort();
        } else {
            exchange.reject(503);
        }
        close();
    }

    /** Discards the rest of the body. */
    void close() {
        closed = true;
        unsent.clear();
        resume();
        if (queuedBytes > 0) {
            count(-queuedBytes);
        }
    }
}
