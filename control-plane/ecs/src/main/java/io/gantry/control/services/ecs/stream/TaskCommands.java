package io.gantry.control.services.ecs.stream;

import io.gantry.common.model.TaskId;
import io.gantry.common.stream.Channel;
import io.gantry.common.stream.StreamControl;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.ecs.core.state.Task;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.WebSocket;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Runs commands in the only container of a task, and reads its log, for Gantry's own services. */
public final class TaskCommands {
    private static final int MAX_OUTPUT_BYTES = 1 << 20;

    private final Map<TaskId, CompletableFuture<TaskChannel>> channels = new ConcurrentHashMap<>();
    private volatile @Nullable Streams streams;

    /** Until this is called, all calls fail. */
    public void bind(Streams bound) {
        streams = bound;
    }

    /** The output of a command. It fails unless the command exits with 0 in time, which may still run then. */
    public CompletableFuture<String> run(
            AccountRegion region, Task task, List<String> command, String input, Duration timeout) {
        return open(
                region,
                streamRequest(StreamRequest.Kind.EXEC, task, command, null),
                input.getBytes(StandardCharsets.UTF_8),
                timeout);
    }

    /** The same for bytes. Output beyond the limit may be dropped. */
    public CompletableFuture<byte[]> run(
            AccountRegion region, Task task, List<String> command, byte[] input, int maxBytes, Duration timeout) {
        return open(region, streamRequest(StreamRequest.Kind.EXEC, task, command, null), input, maxBytes, timeout);
    }

    /** Starts a command that keeps running; returns at once. */
    public ExecSession session(AccountRegion region, Task task, List<String> command) {
        Streams bound = streams;
        if (bound == null) {
            return StreamExecSession.ended();
        }
        return StreamExecSession.open(
                () -> bound.call(streamRequest(StreamRequest.Kind.EXEC, task, command, null), region));
    }

    /** The last lines that the container has written. */
    public CompletableFuture<String> log(AccountRegion region, Task task, int lines, Duration timeout) {
        return open(region, streamRequest(StreamRequest.Kind.LOGS, task, List.of(), lines), new byte[0], timeout);
    }

    /** The same, each with its time in front. */
    public CompletableFuture<String> stampedLog(AccountRegion region, Task task, int lines, Duration timeout) {
        return open(
                region,
                new StreamRequest(
                        StreamRequest.Kind.LOGS,
                        task.cluster(),
                        task.id().toString(),
                        null,
                        List.of(),
                        false,
                        0,
                        0,
                        false,
                        lines,
                        null,
                        true),
                new byte[0],
                timeout);
    }

    /** The ports that a task listens on, in words. It fails on a worker that cannot tell. */
    public CompletableFuture<String> listeners(AccountRegion region, Task task, Duration timeout) {
        return open(region, streamRequest(StreamRequest.Kind.LISTENERS, task, List.of(), null), new byte[0], timeout);
    }

    /** False in a node without a network. */
    public boolean isBound() {
        return streams != null;
    }

    /** This node's channel to an engine or function; blocks while it is opened. */
    public TaskChannel channel(AccountRegion region, Task task) throws IOException {
        var opening = new CompletableFuture<TaskChannel>();
        var known = channels.putIfAbsent(task.id(), opening);
        if (known == null) {
            try {
                Streams bound = Objects.requireNonNull(streams, "The node is starting.");
                opening.complete(TaskChannel.open(
                        bound.call(streamRequest(StreamRequest.Kind.CALLS, task, List.of(), null), region),
                        () -> bound.isAlive(region, task.id()),
                        () -> channels.remove(task.id(), opening)));
            } catch (RuntimeException unreachable) {
                channels.remove(task.id(), opening);
                opening.completeExceptionally(unreachable);
            }
        }
        try {
            return (known == null ? opening : known).join();
        } catch (CompletionException failure) {
            throw new IOException(Objects.requireNonNull(failure.getCause()).getMessage(), failure);
        }
    }

    /**
     * Connects to a port on the loopback of a task; blocks until its worker has answered.
     *
     * @param wanted a read fails soon after this has become false
     */
    public Socket connect(AccountRegion region, Task task, int port, BooleanSupplier wanted) throws IOException {
        Streams bound = streams;
        if (bound == null) {
            throw new IOException("The node is starting.");
        }
        StreamRequest request = streamRequest(StreamRequest.Kind.PORT, task, List.of(Integer.toString(port)), null);
        try {
            return TaskSocket.over(
                    bound.call(request, region), () -> bound.isAlive(region, task.id()) && wanted.getAsBoolean());
        } catch (StreamRefused unreachable) {
            throw new IOException(unreachable.getMessage(), unreachable);
        }
    }

    private static StreamRequest streamRequest(
            StreamRequest.Kind kind, Task task, List<String> command, @Nullable Integer lines) {
        return new StreamRequest(
                kind, task.cluster(), task.id().toString(), null, command, false, 0, 0, false, lines, null, false);
    }

    private CompletableFuture<String> open(
            AccountRegion region, StreamRequest request, byte[] input, Duration timeout) {
        return open(region, request, input, MAX_OUTPUT_BYTES, timeout)
                .thenApply(bytes -> new String(bytes, StandardCharsets.UTF_8));
    }

    private CompletableFuture<byte[]> open(
            AccountRegion region, StreamRequest request, byte[] input, int maxBytes, Duration timeout) {
        Streams bound = streams;
        if (bound == null) {
            return CompletableFuture.failedFuture(new IOException("The node is starting."));
        }
        var result = new CompletableFuture<byte[]>();
        Thread.startVirtualThread(() -> {
            try {
                Peer worker = bound.call(request, region);
                worker.run(() -> exchange(worker.socket(), input, maxBytes, result));
                var _ = result.whenComplete((_, _) -> worker.close(Splice.GOING_AWAY, "done"));
            } catch (RuntimeException unreachable) {
                result.completeExceptionally(unreachable);
            }
        });
        return result.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static void exchange(WebSocket socket, byte[] input, int maxBytes, CompletableFuture<byte[]> result) {
        if (socket.isClosed()) {
            return;
        }
        Buffer output = Buffer.buffer();
        socket.binaryMessageHandler(message -> {
            if (message.length() > 0 && output.length() < maxBytes) {
                output.appendBuffer(message, 1, message.length() - 1);
            }
        });
        socket.textMessageHandler(text -> {
            switch (StreamControl.decode(text)) {
                case StreamControl.Exit(int code) when code == 0 -> result.complete(output.getBytes());
                case StreamControl.Exit(int code) ->
                    result.completeExceptionally(new IOException("exit status " + code));
                case StreamControl.Failure(String message) -> result.completeExceptionally(new IOException(message));
                case null, default -> {}
            }
        });
        socket.exceptionHandler(result::completeExceptionally);
        socket.endHandler(_ -> result.completeExceptionally(new IOException("The worker has closed the stream.")));
        socket.resume();
        for (int at = 0; at < input.length; at += Channel.LARGEST_PART_BYTES) {
            socket.writeBinaryMessage(Buffer.buffer(
                    Channel.STDIN.message(input, at, Math.min(Channel.LARGEST_PART_BYTES, input.length - at))));
        }
        socket.writeTextMessage(new StreamControl.StdinClosed().encode());
    }
}
