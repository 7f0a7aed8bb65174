package io.gantry.worker.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.command.LogContainerCmd;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Frame;
import com.github.dockerjava.api.model.StreamType;
import io.gantry.worker.runtime.OtherEnd.Output;
import io.gantry.worker.runtime.OutputReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Follows a container's output through the engine's logs endpoint. */
final class DockerOutputReader implements OutputReader {
    private static final int MAX_QUEUED_CHUNKS = 256;

    /** The engine splits longer lines; this includes the timestamp before each part. */
    private static final int MAX_RECORD_BYTES = 31 + (16 << 10);

    /** Timestamps of stdout and stderr are not ordered relative to each other. */
    private static final long SINCE_MARGIN_SECONDS = 60;

    private static final Chunk END = new Chunk(Output.STDOUT, 0, "", Position.START);

    private final DockerClient client;
    private final String runtimeId;
    private final DockerLogRecords records;
    private final BlockingQueue<Chunk> queue = new ArrayBlockingQueue<>(MAX_QUEUED_CHUNKS);
    private final Frames frames = new Frames();
    private volatile @Nullable Throwable failure;
    private volatile boolean closed;
    private boolean ended;

    private DockerOutputReader(DockerClient client, String runtimeId, Map<Output, Position> from) {
        this.client = client;
        this.runtimeId = runtimeId;
        records = new DockerLogRecords(from);
    }

    static OutputReader open(DockerClient client, String runtimeId, Map<Output, Position> from) {
        var reader = new DockerOutputReader(client, runtimeId, from);
        LogContainerCmd command =
                client.logContainerCmd(runtimeId)
                        .withStdOut(true)
                        .withStdErr(true)
                        .withFollowStream(true)
                        .withTimestamps(true);
        long since =
                TimeUnit.NANOSECONDS.toSeconds(
                                from.values().stream().mapToLong(Position::mark).min().orElse(0))
                        - SINCE_MARGIN_SECONDS;
        if (since > 0) {
            command.withSince((int) Math.min(Integer.MAX_VALUE, since));
        }
        command.exec(reader.frames);
        return reader;
    }

    @Override
    public @Nullable Chunk poll(Duration timeout) throws IOException, InterruptedException {
        Chunk chunk = ended ? null : queue.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
        if (!END.equals(chunk)) {
            return chunk;
        }
        Throwable cause = failure;
        if (cause == null ? isRunning() : !(cause instanceof NotFoundException)) {
            throw new IOException("the engine closed the log of a container early", cause);
        }
        ended = true;
        return null;
    }

    private boolean isRunning() {
        try {
            return Boolean.TRUE.equals(
                    client.inspectContainerCmd(runtimeId).exec().getState().getRunning());
        } catch (NotFoundException removed) {
            return false;
        }
    }

    @Override
    public boolean ended() {
        return ended;
    }

    @Override
    public void close() throws IOException {
        closed = true;
        queue.clear();
        frames.close();
    }

    /** Blocks the library's thread while the queue is full, so the backlog stays in the engine. */
    private void enqueue(@Nullable Chunk chunk) {
        try {
            boolean done = chunk == null;
            while (!done && !closed) {
                done = queue.offer(chunk, 1, TimeUnit.SECONDS);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Receives one record in each frame, or from a terminal an unframed stream of records. */
    private final class Frames extends ResultCallback.Adapter<Frame> {
        private final StringBuilder unframed = new StringBuilder();

        @Override
        public void onNext(Frame frame) {
            String bytes = new String(frame.getPayload(), StandardCharsets.ISO_8859_1);
            if (frame.getStreamType() != StreamType.RAW) {
                enqueue(
                        records.next(
                                frame.getStreamType() == StreamType.STDERR
                                        ? Output.STDERR
                                        : Output.STDOUT,
                                bytes));
                return;
            }
            for (int i = 0; i < bytes.length(); i++) {
                unframed.append(bytes.charAt(i));
                if (bytes.charAt(i) == '\n' || unframed.length() == MAX_RECORD_BYTES) {
                    endRecord();
                }
            }
        }

        private void endRecord() {
            if (!unframed.isEmpty()) {
                enqueue(records.next(Output.STDOUT, unframed.toString()));
                unframed.setLength(0);
            }
        }

        @Override
        public void onError(Throwable problem) {
            failure = problem;
            enqueue(END);
        }

        @Override
        public void onComplete() {
            if (failure == null) {
                endRecord();
                enqueue(END);
            }
        }
    }
}
