package io.gantry.worker.logs;

import io.gantry.common.acs.AcsJson;
import io.gantry.common.model.AwsLogsOptions;
import io.gantry.worker.session.AccessKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;

/** Sends the files of {@link LogSpool}s with the worker's key, and deletes them. */
public final class SpoolShipper {
    private static final Logger log = LoggerFactory.getLogger(SpoolShipper.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final LogsClient client;
    private final Supplier<AccessKey> key;
    private @Nullable Thread running;
    private long nextNanos = System.nanoTime();
    private String lastProblem = "";

    public SpoolShipper(LogsClient client, Supplier<AccessKey> key) {
        this.client = client;
        this.key = key;
    }

    /** Starts a pass in the background if one is due. Only one thread may call it. */
    public void poll(List<Path> directories) {
        if (System.nanoTime() - nextNanos >= 0 && (running == null || !running.isAlive())) {
            nextNanos = System.nanoTime() + INTERVAL.toNanos();
            List<Path> present = directories.stream().filter(Files::isDirectory).toList();
            running = present.isEmpty() ? null : Thread.startVirtualThread(() -> present.forEach(this::ship));
        }
    }

    /** Stops at the first file that the control plane is not available for. */
    void ship(Path directory) {
        try {
            for (Path file : LogSpool.files(directory)) {
                try {
                    send(AcsJson.mapper().readValue(Files.readAllBytes(file), LogSpool.Batch.class));
                } catch (JacksonException truncated) {
                    warn("dropped the malformed file " + file);
                }
                Files.delete(file);
            }
        } catch (IOException unavailable) {
            warn("retrying: " + unavailable.getMessage());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void send(LogSpool.Batch batch) throws IOException, InterruptedException {
        for (String group : batch.groups()) {
            try {
                var options = new AwsLogsOptions(group, batch.region(), null, false, null, null);
                new LogStream(client, () -> List.of(key.get()), options, batch.stream())
                        .put(batch.offset(), batch.events());
            } catch (LogsException rejected) {
                warn("dropped lines for " + group + ": " + rejected.getMessage());
            }
        }
    }

    private void warn(String problem) {
        if (!problem.equals(lastProblem)) {
            lastProblem = problem;
            log.atWarn().addKeyValue("problem", problem).log("access logs not delivered");
        }
    }
}
