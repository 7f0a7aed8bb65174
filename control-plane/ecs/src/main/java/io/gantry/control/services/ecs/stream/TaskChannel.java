package io.gantry.control.services.ecs.stream;

import io.gantry.common.stream.CallFrame;
import io.gantry.common.stream.Channel;
import io.gantry.common.stream.ChunkedOutput;
import io.gantry.common.stream.ReceivedInput;
import io.gantry.common.stream.StreamControl;
import io.gantry.control.aws.TransferEndpoint;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.WebSocket;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Makes concurrent calls to the engine or Lambda function in one task, over a stream of its worker. */
public final class TaskChannel {
    private static final Duration BEAT = Duration.ofSeconds(1);
    private static final Duration MAX_SILENCE = Duration.ofSeconds(20);
    private static final int MAX_UNSENT_MESSAGES = 64;

    /** The MiB of large replies that all channels may receive at a time. */
    private static final Semaphore RECEIVING = new Semaphore(CallFrame.MAX_REPLY_BYTES >> 20);

    /** A worker's reply. */
    @SuppressWarnings("ArrayRecordComponent") // Replies are never compared.
    public record Answer(String verb, String argument, byte[] body) {}

    private final Peer worker;
    private final Runnable onClose;
    private final ReceivedInput input;
    private final DataOutputStream output = ChunkedOutput.to(this::send);
    private final Semaphore unsent = new Semaphore(MAX_UNSENT_MESSAGES);
    private final Map<Integer, CompletableFuture<Answer>> waiting = new ConcurrentHashMap<>();
    private final AtomicInteger ids = new AtomicInteger();
    private final AtomicReference<@Nullable String> closed = new AtomicReference<>();
    private volatile long heardNanos = System.nanoTime();

    private TaskChannel(Peer worker, Runnable onClose) {
        this.worker = worker;
        this.onClose = onClose;
        input = new ReceivedInput(paused -> worker.run(paused ? worker.socket()::pause : worker.socket()::resume));
    }

    static TaskChannel open(Peer worker, BooleanSupplier alive, Runnable onClose) {
        var channel = new TaskChannel(worker, onClose);
        worker.run(channel::listen);
        Thread.startVirtualThread(channel::read);
        Thread.startVirtualThread(() -> channel.watch(alive));
        return channel;
    }

    private void listen() {
        WebSocket socket = worker.socket();
        if (socket.isClosed()) {
            input.end();
            return;
        }
        socket.binaryMessageHandler(message -> {
            heardNanos = System.nanoTime();
            input.add(message.getBytes(1, message.length()));
        });
        socket.pongHandler(_ -> heardNanos = System.nanoTime());
        socket.textMessageHandler(text -> close(
                StreamControl.decode(text) instanceof StreamControl.Failure(String message)
                        ? message
                        : "The stream has ended."));
        socket.exceptionHandler(_ -> input.end());
        socket.endHandler(_ -> input.end());
        socket.resume();
    }

    private void watch(BooleanSupplier alive) {
        while (closed.get() == null) {
            // A last reply has one beat to arrive.
            boolean stopped = !alive.getAsBoolean();
            worker.ping();
            LockSupport.parkNanos(BEAT.toNanos());
            if (stopped || System.nanoTime() - heardNanos > MAX_SILENCE.toNanos()) {
                close(stopped ? "The task has stopped." : "The worker does not answer.");
            }
        }
    }

    private void read() {
        var in = new DataInputStream(input);
        try {
            while (closed.get() == null) {
                CallFrame frame = CallFrame.read(in);
                if (frame.length() < 0 || frame.length() > CallFrame.MAX_REPLY_BYTES) {
                    throw new IOException("The reply is too large.");
                }
                RECEIVING.acquireUninterruptibly(frame.length() >> 20);
                try {
                    var body = new byte[frame.length()];
                    in.readFully(body);
                    var call = waiting.get(frame.id());
                    if (call != null) {
                        call.complete(new Answer(frame.verb(), frame.argument(), body));
                    }
                } finally {
                    RECEIVING.release(frame.length() >> 20);
                }
            }
        } catch (IOException ended) {
            close("The worker has closed the stream.");
        }
    }

    private void send(byte[] bytes, int offset, int length) throws IOException {
        unsent.acquireUninterruptibly();
        if (closed.get() != null) {
            unsent.release();
            throw new IOException(closed.get());
        }
        Buffer message = Buffer.buffer(Channel.STDIN.message(bytes, offset, length));
        worker.write(socket -> socket.writeBinaryMessage(message), unsent::release);
    }

    /** Blocks for the reply. After a failure, the call may still take effect. */
    public Answer call(String verb, String argument, byte[] body, Duration timeout) throws IOException {
        return call(verb, argument, body.length, out -> out.write(body), timeout);
    }

    /** The same with a streamed body. */
    public Answer call(String verb, String argument, int length, TransferEndpoint.Body body, Duration timeout)
            throws IOException {
        int id = ids.incrementAndGet();
        var reply = new CompletableFuture<Answer>();
        waiting.put(id, reply);
        try {
            write(new CallFrame(id, verb, argument, length), body);
            Answer answer = reply.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            if (answer.verb().equals(CallFrame.FAILED)) {
                throw new IOException(answer.argument());
            }
            return answer;
        } catch (ExecutionException | TimeoutException late) {
            throw new IOException("The worker did not answer in time.", late);
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            throw new IOException("The node is stopping.", closing);
        } finally {
            waiting.remove(id);
        }
    }

    private synchronized void write(CallFrame frame, TransferEndpoint.Body body) throws IOException {
        try {
            frame.write(output);
            body.writeTo(output);
            output.flush();
        } catch (IOException | RuntimeException partial) {
            close(String.valueOf(partial.getMessage()));
            throw partial;
        }
    }

    private void close(String cause) {
        if (closed.compareAndSet(null, cause)) {
            onClose.run();
            input.end();
            unsent.release();
            waiting.values().forEach(call -> call.complete(new Answer(CallFrame.FAILED, cause, new byte[0])));
            worker.close(Splice.GOING_AWAY, "done");
        }
    }
}
