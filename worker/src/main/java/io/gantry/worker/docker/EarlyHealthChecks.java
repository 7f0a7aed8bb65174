package io.gantry.worker.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.command.HealthState;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.model.Frame;
import com.github.dockerjava.api.model.HealthCheck;
import io.gantry.common.acs.AcsContainer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the health command of a new container often, until it first succeeds or the container engine has a result. The
 * container engine does not see these runs, so a failure counts for nothing.
 */
final class EarlyHealthChecks implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(EarlyHealthChecks.class);
    private static final long MIN_DELAY_MILLIS = 300;
    private static final long MAX_DELAY_MILLIS = 2_000;
    private static final long DEFAULT_TIMEOUT_NANOS = Duration.ofSeconds(5).toNanos();

    private final DockerClient client;
    private final Map<String, Thread> byContainer = new ConcurrentHashMap<>();

    EarlyHealthChecks(DockerClient client) {
        this.client = client;
    }

    /** Covers the current run of a container. */
    void schedule(InspectContainerResponse container, Runnable passed) {
        HealthCheck check = container.getConfig().getHealthcheck();
        Map<String, String> labels = DockerFacts.labels(container);
        if (check == null
                || !labels.containsKey(DockerLabels.REPORTS_HEALTH)
                || labels.containsKey(AcsContainer.AWS_TIMING_LABEL)) {
            return;
        }
        Thread thread =
                Thread.ofVirtual().name("early-health-check").unstarted(() -> run(container.getId(), check, passed));
        Thread previous = byContainer.put(container.getId(), thread);
        if (previous != null) {
            previous.interrupt();
        }
        thread.start();
    }

    private void run(String id, HealthCheck check, Runnable passed) {
        long began = System.nanoTime();
        try {
            while (true) {
                long ageMillis = (System.nanoTime() - began) / 1_000_000;
                Thread.sleep(Math.clamp(ageMillis / 8, MIN_DELAY_MILLIS, MAX_DELAY_MILLIS));
                if (!isStarting(id)) {
                    return;
                }
                if (execute(id, check) == 0) {
                    // The container engine's own result is the later word.
                    if (isStarting(id)) {
                        passed.run();
                    }
                    return;
                }
            }
        } catch (InterruptedException cancelled) {
            Thread.currentThread().interrupt();
        } catch (IOException | RuntimeException failure) {
            log.atDebug().setCause(failure).addKeyValue("id", id).log("early health checks ended");
        } finally {
            byContainer.remove(id, Thread.currentThread());
        }
    }

    private boolean isStarting(String id) {
        InspectContainerResponse now = client.inspectContainerCmd(id).exec();
        HealthState health = now.getState().getHealth();
        return DockerFacts.exit(now) == null
                && (health == null || !String.valueOf(health.getStatus()).endsWith("healthy"));
    }

    /** Returns the exit code. A command that hangs cannot be killed, so no other is started beside it. */
    private long execute(String id, HealthCheck check) throws IOException, InterruptedException {
        List<String> test = Objects.requireNonNull(check.getTest());
        List<String> command = test.getFirst().equals("CMD-SHELL")
                ? List.of("/bin/sh", "-c", String.join(" ", test.subList(1, test.size())))
                : test.subList(1, test.size());
        String exec = client.execCreateCmd(id)
                .withCmd(command.toArray(String[]::new))
                .withAttachStdout(true)
                .withAttachStderr(true)
                .exec()
                .getId();
        Long timeout = check.getTimeout();
        try (var output = client.execStartCmd(exec).exec(new ResultCallback.Adapter<Frame>())) {
            if (!output.awaitCompletion(
                    timeout == null || timeout <= 0 ? DEFAULT_TIMEOUT_NANOS : timeout, TimeUnit.NANOSECONDS)) {
                throw new IOException("the health command has timed out");
            }
        }
        var result = client.inspectExecCmd(exec).exec();
        return Boolean.TRUE.equals(result.isRunning()) ? -1 : Objects.requireNonNullElse(result.getExitCodeLong(), -1L);
    }

    @Override
    public void close() {
        byContainer.values().forEach(Thread::interrupt);
    }
}
