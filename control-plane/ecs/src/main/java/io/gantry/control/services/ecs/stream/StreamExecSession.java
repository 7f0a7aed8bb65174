package io.gantry.control.services.ecs.stream;

import io.gantry.common.stream.Channel;
import io.gantry.common.stream.StreamControl;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.WebSocket;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** Implements a session over an exec stream of a worker. It closes itself when it gets no more requests. */
final class StreamExecSession implements ExecSession {
    private static final Duration MAX_IDLE = Duration.ofMinutes(5);
    private static final int MAX_REPLY_BYTES = 1 << 20;

    private final CompletableFuture<Peer> worker = new CompletableFuture<>();
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    private final AtomicBoolean used = new AtomicBoolean();
    private volatile CompletableFuture<String> reply = new CompletableFuture<>();
    private volatile CompletableFuture<Boolean> pong = new CompletableFuture<>();

    /** Used only on the socket's event loop. */
    private Buffer received = Buffer.buffer();

    private StreamExecSession() {}

    /** Returns at once; {@code dial} blocks until the worker has connected. */
    static ExecSession open(Supplier<Peer> dial) {
        var session = new StreamExecSession();
        Thread.startVirtualThread(() -> {
            try {
                Peer peer = dial.get();
                peer.run(() -> session.listen(peer));
            } catch (RuntimeException unreachable) {
                session.end(unreachable);
            }
        });
        return session;
    }

    /** A session whose calls all fail. */
    static ExecSession ended() {
        var session = new StreamExecSession();
        session.close();
        return session;
    }

    private void listen(Peer peer) {
        WebSocket socket = peer.socket();
        if (socket.isClosed()) {
            close();
            return;
        }
        socket.binaryMessageHandler(this::receive);
        socket.pongHandler(_ -> pong.complete(true));
        socket.textMessageHandler(text -> {
            switch (StreamControl.decode(text)) {
                case StreamControl.Exit(int code) -> end(new IOException("exit status " + code));
                case StreamControl.Failure(String message) -> end(new IOException(message));
                case null, default -> {}
            }
        });
        socket.exceptionHandler(this::end);
        socket.endHandler(_ -> end(new IOException("The worker has closed the stream.")));
        socket.resume();
        Vertx vertx = peer.context().owner();
        long timer = vertx.setPeriodic(MAX_IDLE.toMillis(), _ -> {
            if (!used.getAndSet(false)) {
                close();
            }
        });
        var _ = closed.thenRun(() -> {
            vertx.cancelTimer(timer);
            peer.close(Splice.GOING_AWAY, "done");
        });
        worker.complete(peer);
    }

    private void receive(Buffer message) {
        if (message.length() < 2 || Channel.of(message.getByte(0)) != Channel.STDOUT || closed.isDone()) {
            return;
        }
        received.appendBuffer(message, 1, message.length() - 1);
        if (received.length() > MAX_REPLY_BYTES) {
            end(new IOException("The reply is too large."));
        } else if (message.getByte(message.length() - 1) == 0) {
            String text = received.getString(0, received.length() - 1, StandardCharsets.UTF_8.name());
            received = Buffer.buffer();
            int status = text.lastIndexOf(' ') + 1;
            if (text.endsWith(" 0")) {
                reply.complete(text.substring(0, status - 1));
            } else {
                reply.completeExceptionally(new IOException("exit status " + text.substring(status)));
            }
        }
    }

    @Override
    public CompletableFuture<String> call(String request) {
        var next = new CompletableFuture<String>();
        reply = next;
        used.set(true);
        if (closed.isDone()) {
            close();
        }
        byte[] bytes = request.getBytes(StandardCharsets.UTF_8);
        var _ = worker.thenAccept(peer -> {
            for (int at = 0; at < bytes.length; at += Channel.LARGEST_PART_BYTES) {
                Buffer message = Buffer.buffer(
                        Channel.STDIN.message(bytes, at, Math.min(Channel.LARGEST_PART_BYTES, bytes.length - at)));
                peer.write(socket -> socket.writeBinaryMessage(message), () -> {});
            }
        });
        return next;
    }

    @Override
    public CompletableFuture<?> ping() {
        var next = new CompletableFuture<Boolean>();
        pong = next;
        var _ = worker.thenAccept(Peer::ping);
        return next;
    }

    @Override
    public CompletableFuture<?> closed() {
        return closed;
    }

    @Override
    public void close() {
        end(new IOException("The session has ended."));
    }

    private void end(Throwable cause) {
        closed.complete(true);
        reply.completeExceptionally(cause);
    }
}
