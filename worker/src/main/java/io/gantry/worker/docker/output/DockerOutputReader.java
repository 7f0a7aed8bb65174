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

    private static final Chunk END = new Chunk(Output.STDOUT, 0, "", Position.START);

    private final DockerClient client;
    private final String runtimeId;
    private final DockerLogRecords records;

    /** While it is full, the backlog stays in the engine's files. */
    private final BlockingQueue<Chunk> queue = new ArrayBlockingQueue<>(MAX_QUEUED_CHUNKS);

    private final Thread follower;
    private volatile @Nullable Exception failure;
    private boolean ended;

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
            return Boolean.TRUE.equals(container.getConfig().getTty())
                    ? readLines(socket.output())
                    : LogFrames.read(socket.output(), container, this::enqueue);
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
        Chunk chunk = records.next(output, record);
        if (chunk != null) {
            queue.put(chunk);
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
