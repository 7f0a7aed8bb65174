package io.gantry.control.services.ecs.stream;

import io.gantry.common.stream.Channel;
import io.gantry.common.stream.StreamControl;
import io.gantry.common.time.Clock;
import io.gantry.control.services.ecs.exec.DataChannel;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Relays one ExecuteCommand session between Amazon's plugin and a worker. The worker is called when the first client
 * connects. A disconnected client has some time to reconnect, while the command keeps running. All fields belong to one
 * event loop.
 */
final class CommandSession implements ActiveStream, DataChannel.Ends {
    private static final Logger log = LoggerFactory.getLogger(CommandSession.class);

    /** The unacknowledged output at which the worker's socket is paused. */
    private static final int WINDOW_BYTES = 512 << 10;

    /** The unwritten input above which clients have to resend theirs. */
    private static final int MAX_INPUT_BYTES = 1 << 20;

    private static final long CLOSE_GRACE_NANOS = 2_000_000_000;

    private static final String WORKER_LOST = "The connection to the worker was lost.";

    private final Vertx vertx;
    private final Context context;
    private final Streams streams;
    private final Callable<Peer> call;
    private final SessionTimeouts timeouts;
    private final Clock clock;
    private final DataChannel channel;
    private final Runnable gone;
    private final @Nullable Transcript transcript;
    private final long timer;
    private final Set<String> used = ConcurrentHashMap.newKeySet();
    private @Nullable Peer client;
    private @Nullable Peer worker;
    private @Nullable StreamHeartbeat heartbeat;
    private boolean called;
    private boolean answered;
    private boolean prepared;
    private boolean paused = true;
    private boolean disposed;
    private long inputBytes;
    private long unrecordedBytes;

    /** When the client left, or the session began to wait for the first one. */
    private long noClientSinceNanos;

    private long lastActivityNanos;
    private long beatAt;

    /** When to clear up, whatever the client does; 0 while the session goes on. */
    private long clearAt;

    /**
     * Waits for a client.
     *
     * @param channel makes the client's side, given this one
     * @param call has the worker dial back, and blocks until it has
     * @param transcript null if the session is not recorded
     * @param gone called once, when the session is over
     */
    CommandSession(
            Vertx vertx,
            Streams streams,
            Function<DataChannel.Ends, DataChannel> channel,
            Callable<Peer> call,
            @Nullable Transcript transcript,
            SessionTimeouts timeouts,
            Clock clock,
            Runnable gone) {
        this.vertx = vertx;
        this.context = vertx.getOrCreateContext();
        this.streams = streams;
        this.call = call;
        this.timeouts = timeouts;
        this.clock = clock;
        this.gone = gone;
        this.transcript = transcript;
        this.channel = channel.apply(this);
        this.noClientSinceNanos = clock.nanoTime();
        this.lastActivityNanos = noClientSinceNanos;
        this.beatAt = noClientSinceNanos;
        this.timer = vertx.setPeriodic(DataChannel.TICK_MILLIS, tick -> run(this::tick));
    }

    private void run(Runnable task) {
        context.runOnContext(go -> task.run());
    }

    /** False for a token that was used before. */
    boolean isNew(String token) {
        return used.add(token);
    }

    /** Takes a client whose token was good; called on the event loop of its socket. */
    void join(Peer peer) {
        peer.socket().binaryMessageHandler(message -> run(() -> fromClient(peer, message)));
        peer.socket().closeHandler(closed -> run(() -> clientLeft(peer)));
        run(() -> joined(peer));
    }

    private void joined(Peer peer) {
        Peer before = client;
        client = peer;
        if (before != null) {
            before.close(Splice.GOING_AWAY, "the client is back");
        }
        if (disposed) {
            peer.close(Splice.NORMAL, "the session is over");
        } else if (called) {
            connectChannel();
        } else {
            called = true;
            Thread.startVirtualThread(this::callWorker);
        }
    }

    private void callWorker() {
        try {
            Peer dialled = call.call();
            run(() -> streams.register(this, dialled, () -> begin(dialled)));
        } catch (Exception failure) {
            if (!(failure instanceof StreamRefused)) {
                log.atError().setCause(failure).log("a worker could not be called");
            }
            String why = String.valueOf(failure.getMessage());
            run(() -> {
                answered = true;
                finish(why);
                connectChannel();
            });
        }
    }

    /** Starts the client's handshake once the call of the worker has succeeded or failed. */
    private void connectChannel() {
        if (client != null && answered) {
            channel.connected();
        }
    }

    private void begin(Peer dialled) {
        if (disposed) {
            dialled.close(Splice.GOING_AWAY, "the client has left");
            streams.ended(this);
            return;
        }
        worker = dialled;
        record(new byte[0]);
        answered = true;
        var beats = new StreamHeartbeat(dialled, timeouts.pingInterval());
        heartbeat = beats;
        dialled.run(() -> {
            var socket = dialled.socket();
            if (socket.isClosed()) {
                // A closed socket does not call handlers that are set afterwards.
                run(() -> finish(WORKER_LOST));
                return;
            }
            socket.pongHandler(pong -> beats.heard());
            socket.exceptionHandler(failure -> {});
            socket.closeHandler(closed -> run(() -> finish(WORKER_LOST)));
            socket.binaryMessageHandler(output -> run(() -> output(output)));
            socket.textMessageHandler(text -> run(() -> onControl(StreamControl.decode(text))));
        });
        connectChannel();
    }

    private void fromClient(Peer peer, Buffer message) {
        if (peer.equals(client)) {
            channel.received(message.getBytes());
            flow();
        }
    }

    /** Pauses or resumes the worker's socket, by the amount of unacknowledged or unrecorded output. */
    private void flow() {
        Peer source = worker;
        if (source == null || !prepared) {
            return;
        }
        long waiting = Math.max(channel.unacknowledgedBytes(), unrecordedBytes);
        if (paused && waiting <= WINDOW_BYTES / 2) {
            paused = false;
            source.run(() -> source.socket().resume());
        } else if (!paused && waiting >= WINDOW_BYTES) {
            paused = true;
            source.run(() -> source.socket().pause());
        }
    }

    private void output(Buffer message) {
        lastActivityNanos = clock.nanoTime();
        if (heartbeat != null) {
            heartbeat.heard();
        }
        if (clearAt != 0) {
            return;
        }
        record(message.getBytes(1, message.length()));
        channel.output(message.getBytes(), 1, message.length() - 1);
        flow();
    }

    /** A session whose output cannot be recorded ends. */
    private void record(byte[] output) {
        if (transcript != null) {
            unrecordedBytes += output.length;
            transcript.append(
                    output,
                    failure -> run(() -> {
                        unrecordedBytes -= output.length;
                        flow();
                        if (failure != null) {
                            finish(failure);
                        }
                    }));
        }
    }

    private void onControl(@Nullable StreamControl control) {
        switch (control) {
            case StreamControl.Exit _ -> finish("");
            case StreamControl.Failure(String why) -> finish(why);
            case null, default -> {}
        }
    }

    /** Ends the session; the client gets the reason after all pending output. */
    private void finish(String why) {
        if (clearAt != 0) {
            return;
        }
        clearAt = clock.nanoTime() + timeouts.reconnect().toNanos();
        channel.finish(why);
        if (worker != null) {
            worker.close(Splice.NORMAL, "");
        }
    }

    private void clientLeft(Peer peer) {
        if (peer.equals(client)) {
            client = null;
            noClientSinceNanos = clock.nanoTime();
            channel.disconnected();
            if (channel.over()) {
                dispose();
            }
        }
    }

    private void tick() {
        channel.tick();
        long now = clock.nanoTime();
        Duration wait = called ? timeouts.reconnect() : timeouts.firstConnect();
        if (client == null && now - noClientSinceNanos > wait.toNanos()) {
            dispose();
        } else if (clearAt == 0) {
            if (now - lastActivityNanos > timeouts.idle().toNanos()) {
                finish("The session has ended, as nothing was said for a long time.");
            }
        } else if (channel.over() || now > clearAt) {
            // Amazon's plugin disconnects after the closing message; other clients wait for the server to.
            clearAt = Math.min(clearAt, now + CLOSE_GRACE_NANOS);
            if (now >= clearAt) {
                dispose();
            }
        }
        if (now - beatAt > timeouts.pingInterval().toNanos()) {
            beatAt = now;
            beat();
        }
    }

    private void beat() {
        if (client != null) {
            client.ping();
        }
        if (heartbeat != null) {
            boolean waiting = paused;
            heartbeat.beat(() -> waiting, () -> run(() -> finish(StreamHeartbeat.SILENT)));
        }
    }

    @Override
    public void end(String why) {
        run(() -> finish(why));
    }

    private void dispose() {
        if (disposed) {
            return;
        }
        disposed = true;
        vertx.cancelTimer(timer);
        if (transcript != null) {
            transcript.close();
        }
        if (client != null) {
            client.close(Splice.NORMAL, "the session is over");
        }
        if (worker != null) {
            worker.close(Splice.GOING_AWAY, "the client has left");
        }
        streams.ended(this);
        gone.run();
    }

    @Override
    public void send(byte[] message) {
        if (client != null) {
            client.write(open -> open.writeBinaryMessage(Buffer.buffer(message)), () -> {});
        }
    }

    @Override
    public void ready() {
        prepared = true;
        flow();
    }

    @Override
    public boolean typed(byte[] bytes) {
        lastActivityNanos = clock.nanoTime();
        if (worker == null || inputBytes > MAX_INPUT_BYTES) {
            return false;
        }
        inputBytes += bytes.length;
        byte[] message = Channel.STDIN.message(bytes, 0, bytes.length);
        worker.write(
                open -> open.writeBinaryMessage(Buffer.buffer(message)), () -> run(() -> inputBytes -= bytes.length));
        return true;
    }

    @Override
    public void resized(int columns, int rows) {
        if (worker != null) {
            String size = new StreamControl.Resize(columns, rows).encode();
            worker.write(open -> open.writeTextMessage(size), () -> {});
        }
    }

    @Override
    public void ended(String reason) {
        finish(reason);
    }
}
