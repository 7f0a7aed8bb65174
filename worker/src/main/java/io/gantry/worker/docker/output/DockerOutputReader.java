package io.gantry.worker.docker.output;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.exception.NotFoundException;
import io.gantry.worker.docker.connection.ContainerEngineKind;
import io.gantry.worker.docker.connection.ContainerEngineSocket;
import io.gantry.worker.docker.connection.DockerConnection;
import io.gantry.worker.runtime.OutputReader;
import io.gantry.worker.runtime.StreamPeer.Output;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows a container's output through the container engine's logs endpoint. It parses the frames itself, because the
 * client library splits them and so hides where a record's timestamp is.
 */
final class DockerOutputReader implements OutputReader {
    private static final Logger log = LoggerFactory.getLogger(DockerOutputReader.class);
    private static final long EXIT_CODE_AFTER_REBOOT = 255;

    /** Stands where a record has its timestamp. */
    private static final String TERMINAL_ERROR = "Error grabbing logs: ";

    private static final int MAX_QUEUED_CHUNKS = 256;

    /** Timestamps of stdout and stderr are not ordered relative to each other. */
    private static final long SINCE_MARGIN_SECONDS = 60;

    /** Less than the time in which a container can fill a log file. */
    private static final long MIN_GAP_NANOS = Duration.ofMillis(50).toNanos();

    private static final int FRAME_HEAD_BYTES = 8;

    private static final Chunk END = new Chunk(Output.STDOUT, 0, "", Position.START);

    private final DockerClient client;
    private final String runtimeId;
    private final DockerLogRecords records;

    /** While it is full, the backlog stays in the engine's files. */
    private final BlockingQueue<Chunk> queue = new ArrayBlockingQueue<>(MAX_QUEUED_CHUNKS);

    private final Thread follower;
    private volatile @Nullable Exception failure;
    private boolean ended;

    /** The follower's: whether its last record had waited in the engine's files, and when it last checked them. */
    private boolean behind;

    private long checkedNanos;
    private boolean terminal;

    DockerOutputReader(DockerClient client, String runtimeId, Map<Output, Position> from) {
        this.client = client;
        this.runtimeId = runtimeId;
        // A follower of such an engine reads the start of a rotated file twice.
        records = new DockerLogRecords(
                from,
                ContainerEngineKind.isBeforeDocker23(client.versionCmd().exec().getVersion()));
        long earliestNanos =
                from.values().stream().mapToLong(Position::mark).min().orElse(0);
        long sinceSeconds = TimeUnit.NANOSECONDS.toSeconds(earliestNanos) - SINCE_MARGIN_SECONDS;
        // After the clock was set back, new records are older than the saved position.
        long since =
                sinceSeconds > Instant.now().getEpochSecond() - SINCE_MARGIN_SECONDS ? 0 : Math.max(0, sinceSeconds);
        follower = Thread.startVirtualThread(() -> run(since));
    }

    private void run(long sinceSeconds) {
        try {
            try {
                follow(sinceSeconds);
            } catch (NotFoundException removed) {
                failure = null;
            } catch (IOException | RuntimeException broken) {
                failure = broken;
            }
            queue.put(END);
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private void follow(long sinceSeconds) throws IOException, InterruptedException {
        InspectContainerResponse container = inspect();
        terminal = Boolean.TRUE.equals(container.getConfig().getTty());
        // Docker 20.10 ends a damaged log without an error.
        if (Objects.equals(container.getState().getExitCodeLong(), EXIT_CODE_AFTER_REBOOT)) {
            repair(container);
        }
        String error = read(container, "since=" + sinceSeconds);
        if (error != null) {
            container = inspect();
            if (repair(container)) {
                throw new IOException("the engine's log was damaged, and is repaired");
            }
            log.atWarn()
                    .addKeyValue("id", runtimeId)
                    .addKeyValue("error", error)
                    .log("the engine cannot read a container's log; skipping to its end");
            if (isRunning(container)) {
                records.markGap();
                var _ = read(container, "tail=0");
            }
        }
        container = inspect();
        if (isRunning(container)) {
            throw new IOException("the engine closed the log of a running container");
        }
        // The local driver takes a torn record near the end for the end.
        if (LogFrames.usesLocalDriver(container) && repair(container)) {
            throw new IOException("the engine's log was damaged, and is repaired");
        }
    }

    private InspectContainerResponse inspect() {
        return client.inspectContainerCmd(runtimeId).exec();
    }

    private static boolean isRunning(InspectContainerResponse container) {
        return Boolean.TRUE.equals(container.getState().getRunning());
    }

    /** False if there is no damage, or the worker cannot write to the engine's files. */
    private boolean repair(InspectContainerResponse container) {
        boolean local = LogFrames.usesLocalDriver(container);
        // The engine does not report the local driver's path.
        String path = local
                ? "%s/containers/%s/local-logs/container.log"
                        .formatted(client.infoCmd().exec().getDockerRootDir(), container.getId())
                : container.getLogPath();
        if (path == null || !(local || path.endsWith("-json.log")) || !DockerConnection.isLocal()) {
            return false;
        }
        try {
            // A restart policy may have started it again meanwhile.
            boolean growing = isRunning(inspect());
            long damaged =
                    local ? TornLocalLogs.repair(Path.of(path), growing) : TornLogs.repair(Path.of(path), growing);
            if (damaged > 0) {
                log.atWarn()
                        .addKeyValue("id", runtimeId)
                        .addKeyValue("bytes", damaged)
                        .log("skipping the damaged part of a container's log");
            }
            return damaged > 0;
        } catch (IOException inaccessible) {
            log.atDebug().setCause(inaccessible).log("cannot repair a container's log");
            return false;
        }
    }

    /** Returns the error with which the engine ended the log, or null. */
    private @Nullable String read(InspectContainerResponse container, String range)
            throws IOException, InterruptedException {
        String path = "/containers/%s/logs?stdout=1&stderr=1&follow=1&timestamps=1&%s".formatted(runtimeId, range);
        try (ContainerEngineSocket socket = ContainerEngineSocket.get(DockerConnection.settings(), path)) {
            return terminal ? readLines(socket.output()) : LogFrames.read(socket.output(), container, this::enqueue);
        }
    }

    /** The records of a terminal have no frames. */
    private @Nullable String readLines(InputStream in) throws IOException, InterruptedException {
        var record = new StringBuilder();
        for (int next = in.read(); next >= 0; next = in.read()) {
            record.append((char) next);
            if (next == '\n' || record.length() == LogFrames.MAX_RECORD_BYTES) {
                if (record.lastIndexOf(TERMINAL_ERROR, 0) == 0) {
                    return record.toString().strip();
                }
                enqueue(Output.STDOUT, record.toString());
                record.setLength(0);
            }
        }
        if (!record.isEmpty()) {
            enqueue(Output.STDOUT, record.toString());
        }
        return null;
    }

    private void enqueue(Output output, String record) throws IOException, InterruptedException {
        long previousNanos = records.readNanos();
        Chunk chunk = records.next(output, record);
        if (chunk == null) {
            return;
        }
        long nanos = chunk.end().mark();
        // The engine skips files in silence when a follower is too far behind. A new reader finds the gap.
        if (behind && nanos - previousNanos >= MIN_GAP_NANOS && nanos > checkedNanos) {
            checkedNanos = nowNanos();
            if (oldestNanos() > previousNanos) {
                throw new IOException("the engine deleted the log file that was being read");
            }
        }
        queue.put(chunk);
        behind = nowNanos() - nanos >= MIN_GAP_NANOS;
    }

    private static long nowNanos() {
        return TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());
    }

    /** The time of the oldest record that the engine has; 0 if there is none. */
    private long oldestNanos() throws IOException {
        String path = "/containers/%s/logs?stdout=1&stderr=1&timestamps=1".formatted(runtimeId);
        try (ContainerEngineSocket socket = ContainerEngineSocket.get(DockerConnection.settings(), path)) {
            var _ = socket.output().readNBytes(terminal ? 0 : FRAME_HEAD_BYTES);
            byte[] start = socket.output().readNBytes(LogFrames.TIMESTAMP_BYTES);
            return Objects.requireNonNullElse(
                    DockerLogRecords.nanos(new String(start, StandardCharsets.ISO_8859_1)), 0L);
        }
    }

    @Override
    public @Nullable Chunk poll(Duration timeout) throws IOException, InterruptedException {
        Chunk chunk = ended ? null : queue.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
        if (!END.equals(chunk)) {
            return chunk;
        }
        Exception cause = failure;
        if (cause != null) {
            throw new IOException(cause.getMessage(), cause);
        }
        ended = true;
        return null;
    }

    @Override
    public boolean ended() {
        return ended;
    }

    @Override
    public void close() {
        // Interrupting a virtual thread closes the socket that it reads.
        follower.interrupt();
    }
}
