package io.gantry.control.services.ecs.stream;

import io.gantry.common.stream.StreamControl;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Relays messages between two sockets, with back-pressure: the bytes in flight in one direction stay below
 * {@link #WINDOW_BYTES} plus one message. However the stream ends, both sides get the reason.
 */
final class Splice implements ActiveStream {
    static final int WINDOW_BYTES = 512 << 10;

    static final short NORMAL = 1000;
    static final short GOING_AWAY = 1001;
    static final short FAILED = 1011;

    /** Counted for each message, so that empty ones cannot pile up. */
    private static final long OVERHEAD_BYTES = 64;

    private final Vertx vertx;
    private final Peer client;
    private final Peer worker;
    private final Duration beat;
    private final @Nullable Transcript transcript;
    private final StreamHeartbeat heartbeat;
    private final Consumer<ActiveStream> ended;
    private final Flow fromClient;
    private final Flow fromWorker;
    private final AtomicBoolean over = new AtomicBoolean();
    private long timer;
    private volatile boolean endReported;

    /**
     * Two paused sockets.
     *
     * @param beat between pings, which keep idle streams alive; a worker that answers none of three is lost
     * @param transcript null if the output is not recorded
     * @param ended called once
     */
    Splice(
            Vertx vertx,
            Peer client,
            Peer worker,
            Duration beat,
            @Nullable Transcript transcript,
            Consumer<ActiveStream> ended) {
        this.transcript = transcript;
        this.vertx = vertx;
        this.client = client;
        this.worker = worker;
        this.beat = beat;
        this.heartbeat = new StreamHeartbeat(worker, beat);
        this.ended = ended;
        fromClient = new Flow(client, worker);
        fromWorker = new Flow(worker, client);
    }

    void start() {
        timer = vertx.setPeriodic(beat.toMillis(), tick -> beat());
        worker.run(() -> {
            if (worker.socket().isClosed()) {
                // A closed socket does not call handlers that are set afterwards.
                workerLeft();
                return;
            }
            worker.socket().pongHandler(pong -> heartbeat.heard());
            worker.socket().closeHandler(closed -> workerLeft());
            worker.socket().binaryMessageHandler(this::fromWorker);
            worker.socket().textMessageHandler(this::fromWorker);
            worker.socket().exceptionHandler(failure -> {});
            record(new byte[0]);
            fromWorker.begin();
        });
        client.run(() -> {
            if (client.socket().isClosed()) {
                clientLeft();
                return;
            }
            client.socket().closeHandler(closed -> clientLeft());
            client.socket().binaryMessageHandler(fromClient::pass);
            client.socket().textMessageHandler(fromClient::pass);
            client.socket().exceptionHandler(failure -> {});
            fromClient.begin();
        });
    }

    private void fromWorker(Buffer message) {
        heartbeat.heard();
        if (transcript != null && message.length() > 0) {
            record(message.getBytes(1, message.length()));
        }
        fromWorker.pass(message);
    }

    /** Output that is not recorded yet counts as in flight. */
    private void record(byte[] output) {
        if (transcript != null) {
            fromWorker.hold(output.length);
            transcript.append(
                    output,
                    failure -> worker.run(() -> {
                        fromWorker.passed(output.length);
                        if (failure != null) {
                            end(failure);
                        }
                    }));
        }
    }

    private void fromWorker(String message) {
        heartbeat.heard();
        StreamControl control = StreamControl.decode(message);
        if (control instanceof StreamControl.Exit || control instanceof StreamControl.Failure) {
            endReported = true;
        }
        fromWorker.pass(message);
    }

    private void beat() {
        client.ping();
        heartbeat.beat(() -> fromWorker.paused, () -> end(StreamHeartbeat.SILENT));
    }

    private void clientLeft() {
        if (finish()) {
            worker.close(GOING_AWAY, "the client has left");
        }
    }

    private void workerLeft() {
        if (!finish()) {
            return;
        }
        if (endReported) {
            client.close(NORMAL, "");
        } else {
            client.fail(FAILED, "The connection to the worker was lost.");
        }
    }

    @Override
    public void end(String why) {
        if (finish()) {
            client.fail(GOING_AWAY, why);
            worker.close(GOING_AWAY, why);
        }
    }

    private boolean finish() {
        if (!over.compareAndSet(false, true)) {
            return false;
        }
        vertx.cancelTimer(timer);
        if (transcript != null) {
            transcript.close();
        }
        ended.accept(this);
        return true;
    }

    /** One direction. Its fields belong to the event loop of the sending side. */
    private static final class Flow {
        private final Peer from;
        private final Peer to;
        private long underWay;
        private boolean paused;

        private Flow(Peer from, Peer to) {
            this.from = from;
            this.to = to;
        }

        private void begin() {
            if (!from.socket().isClosed()) {
                from.socket().resume();
            }
        }

        private void pass(Buffer message) {
            pass(message.length(), open -> open.writeBinaryMessage(message));
        }

        private void pass(String message) {
            pass(message.getBytes(StandardCharsets.UTF_8).length, open -> open.writeTextMessage(message));
        }

        private void pass(int bytes, Function<WebSocket, Future<Void>> message) {
            long cost = bytes + OVERHEAD_BYTES;
            hold(cost);
            to.write(message, () -> from.run(() -> passed(cost)));
        }

        private void hold(long cost) {
            underWay += cost;
            if (underWay >= WINDOW_BYTES && !paused) {
                paused = true;
                from.socket().pause();
            }
        }

        private void passed(long cost) {
            underWay -= cost;
            if (paused && underWay <= WINDOW_BYTES / 2) {
                paused = false;
                if (!from.socket().isClosed()) {
                    from.socket().resume();
                }
            }
        }
    }
}
