package io.gantry.worker.logs;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsJson;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.model.AwsLogsOptions;
import io.gantry.worker.runtime.ContainerNames;
import io.gantry.worker.runtime.ContainerStreams;
import io.gantry.worker.runtime.LogLosses;
import io.gantry.worker.runtime.NamedFailureException;
import io.gantry.worker.runtime.WriteCredit;
import io.gantry.worker.session.AccessKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/** Manages the log stream, the shipper thread and the checkpoint of one awslogs container. */
final class ContainerLog {
    private static final Logger log = LoggerFactory.getLogger(ContainerLog.class);
    private static final Duration CREATE_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration CREATE_RETRY_DELAY = Duration.ofMillis(250);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(1);

    private final AcsTask task;
    private final String containerName;
    private final Map<String, String> options;
    private final Context context;
    private final Path checkpoint;
    private final WriteCredit credit = new WriteCredit();
    private volatile @Nullable Thread throttle;
    private volatile @Nullable String runtimeId;
    private @Nullable Thread shipper;
    private boolean runRequested;
    private boolean stopped;
    private volatile List<AccessKey> latestKeys = List.of();

    /** The dependencies that all containers share; {@code directory} holds the checkpoints. */
    record Context(
            LogsClient client,
            LogCredentials credentials,
            ContainerStreams streams,
            Path directory,
            BatchBudget budget,
            LogLosses losses) {}

    private ContainerLog(AcsTask task, String containerName, Map<String, String> options, Context context) {
        this.task = task;
        this.containerName = containerName;
        this.options = options;
        this.context = context;
        checkpoint = context.directory().resolve(ContainerNames.container(task, containerName));
    }

    /** Null if the container does not use awslogs. */
    static @Nullable ContainerLog of(AcsTask task, AcsContainer container, Context context) {
        AcsContainer.DockerConfig docker = container.dockerConfig();
        String hostConfig = docker == null ? null : docker.hostConfig();
        if (hostConfig == null || !hostConfig.contains(AwsLogsOptions.DRIVER)) {
            return null;
        }
        JsonNode config = AcsJson.mapper().readTree(hostConfig).path("LogConfig");
        if (!config.path("Type").asString("").equals(AwsLogsOptions.DRIVER)) {
            return null;
        }
        Map<String, String> options = new HashMap<>();
        config.path("Config")
                .properties()
                .forEach(
                        option -> options.put(option.getKey(), option.getValue().asString()));
        return new ContainerLog(task, container.name(), options, context);
    }

    Path checkpoint() {
        return checkpoint;
    }

    @Nullable String runtimeId() {
        return runtimeId;
    }

    void runtimeId(String id) {
        runtimeId = id;
    }

    /** The worker forgets a removed task's credentials, while its last lines may still wait. */
    private List<AccessKey> keys() {
        List<AccessKey> current = context.credentials().of(task);
        if (!current.isEmpty()) {
            latestKeys = current;
        }
        return latestKeys;
    }

    private LogStream stream(String id) {
        AwsLogsOptions parsed = AwsLogsOptions.parse(options);
        return new LogStream(context.client(), this::keys, parsed, parsed.stream(containerName, task.arn(), id));
    }

    /**
     * Creates the log stream, retrying while the control plane is unavailable.
     *
     * @throws NamedFailureException if the container must not start
     */
    void createStream(String id) throws InterruptedException {
        runtimeId = id;
        startThrottle(id);
        long deadline = System.nanoTime() + CREATE_TIMEOUT.toNanos();
        while (true) {
            try {
                stream(id).create();
                return;
            } catch (LogsException rejected) {
                // A full quota must not stop the task; the shipper creates the stream later.
                if (rejected.is("ServiceQuotaExceededException")) {
                    return;
                }
                throw initializationError(rejected);
            } catch (IllegalArgumentException invalid) {
                throw initializationError(invalid);
            } catch (IOException | UncheckedIOException unavailable) {
                if (System.nanoTime() - deadline > 0) {
                    throw initializationError(unavailable);
                }
                Thread.sleep(CREATE_RETRY_DELAY);
            }
        }
    }

    /** In blocking mode, makes the container wait for the shipper. It first runs before the container starts. */
    private void startThrottle(String id) {
        Thread running = throttle;
        if (!AwsLogsOptions.isBlocking(options) || (running != null && running.isAlive())) {
            return;
        }
        try {
            throttle = context.streams().throttle(id, credit);
        } catch (IOException | RuntimeException failure) {
            log.atWarn()
                    .addKeyValue("task", task.arn())
                    .addKeyValue("error", failure.getMessage())
                    .log("cannot slow a container's output");
        }
    }

    private void stopThrottle() {
        Thread running = throttle;
        throttle = null;
        if (running != null) {
            running.interrupt();
        }
    }

    private NamedFailureException initializationError(Exception cause) {
        return new NamedFailureException(
                "ResourceInitializationError",
                "failed to validate logger args: log group %s in %s: %s"
                        .formatted(
                                options.get(AwsLogsOptions.GROUP),
                                options.get(AwsLogsOptions.REGION),
                                cause.getMessage()),
                cause);
    }

    /** Ships until the container exits; a shipper that is running makes one more pass. */
    synchronized void ship() {
        runRequested = true;
        if (shipper == null && !stopped) {
            shipper = Thread.ofVirtual().name("log-shipper").start(this::runShipper);
        }
    }

    /** The container to ship next; null ends the shipper thread. */
    private synchronized @Nullable String nextRun() {
        String id = runRequested && !stopped ? runtimeId : null;
        runRequested = false;
        if (id == null) {
            shipper = null;
        }
        return id;
    }

    private void runShipper() {
        while (true) {
            String id = nextRun();
            if (id == null) {
                return;
            }
            try (BatchBudget.Share share = context.budget().share()) {
                BatchReader.Source source = from -> {
                    startThrottle(id);
                    return context.streams().output(id, from);
                };
                new LogShipper(stream(id), source, checkpoint, share, credit, context.losses()).run();
            } catch (IOException | RuntimeException failure) {
                log.atError()
                        .setCause(failure)
                        .addKeyValue("task", task.arn())
                        .addKeyValue("container", containerName)
                        .log("log shipper failed");
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            } finally {
                stopThrottle();
            }
        }
    }

    private synchronized @Nullable Thread shipper() {
        return shipper;
    }

    /** Waits until the exited container's output is shipped; false after {@code timeout}. */
    boolean awaitShipped(Duration timeout) throws InterruptedException {
        Thread running = shipper();
        return running == null || running.join(timeout);
    }

    /** Stops shipping for good and keeps the checkpoint. */
    synchronized void stop() {
        stopped = true;
        stopThrottle();
        if (shipper != null) {
            shipper.interrupt();
        }
    }

    void awaitStopped() throws InterruptedException {
        if (!awaitShipped(STOP_TIMEOUT)) {
            log.atWarn().addKeyValue("task", task.arn()).log("log shipper did not stop in time");
        }
    }

    /** Waits up to {@code timeout} for the remaining output, then deletes the checkpoint. */
    void delete(Duration timeout) throws InterruptedException {
        if (!awaitShipped(timeout)) {
            log.atWarn()
                    .addKeyValue("task", task.arn())
                    .addKeyValue("container", containerName)
                    .log("container removed with unshipped logs");
        }
        stop();
        awaitStopped();
        try {
            Files.deleteIfExists(checkpoint);
        } catch (IOException failure) {
            log.atWarn().setCause(failure).addKeyValue("path", checkpoint).log("checkpoint not deleted");
        }
    }
}
