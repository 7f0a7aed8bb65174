package io.gantry.worker.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.HealthState;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.HealthCheck;
import io.gantry.worker.docker.connection.ContainerEngineSocket;
import io.gantry.worker.docker.connection.DockerConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Podman schedules health checks with systemd timers and runs none without them. Where a check is overdue, the worker
 * triggers it from then on; Podman still counts the retries.
 */
final class PodmanHealthChecks implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PodmanHealthChecks.class);
    private static final Duration DEFAULT_DURATION = Duration.ofSeconds(30);
    private static final Duration TIMER_ACCURACY = Duration.ofSeconds(2);

    private final DockerClient client;
    private final Map<String, Thread> byContainer = new ConcurrentHashMap<>();

    PodmanHealthChecks(DockerClient client) {
        this.client = client;
    }

    /**
     * Covers the current run of a container.
     *
     * @param checked called after each check that was triggered here
     */
    void schedule(InspectContainerResponse container, Runnable checked) {
        HealthCheck check = container.getConfig().getHealthcheck();
        if (check == null || !DockerFacts.labels(container).containsKey(DockerLabels.REPORTS_HEALTH)) {
            return;
        }
        Thread thread = Thread.ofVirtual().name("health-check").unstarted(() -> run(container, check, checked));
        Thread previous = byContainer.put(container.getId(), thread);
        if (previous != null) {
            previous.interrupt();
        }
        thread.start();
    }

    private void run(InspectContainerResponse container, HealthCheck check, Runnable checked) {
        String id = container.getId();
        Duration interval = duration(check.getInterval());
        Duration overdue = interval.plus(duration(check.getTimeout())).plus(TIMER_ACCURACY);
        String last = lastCheck(container);
        boolean triggering = false;
        try {
            while (true) {
                Thread.sleep(triggering ? interval : overdue);
                try {
                    InspectContainerResponse now =
                            client.inspectContainerCmd(id).exec();
                    if (DockerFacts.exit(now) != null) {
                        return;
                    }
                    triggering |= Objects.equals(last, lastCheck(now));
                    last = lastCheck(now);
                    if (triggering) {
                        // The response begins when the check has ended.
                        ContainerEngineSocket.get(
                                        DockerConnection.settings(), "/libpod/containers/" + id + "/healthcheck")
                                .close();
                        checked.run();
                    }
                } catch (NotFoundException removed) {
                    return;
                } catch (IOException | RuntimeException failure) {
                    log.atDebug().setCause(failure).addKeyValue("id", id).log("health check not run");
                }
            }
        } catch (InterruptedException cancelled) {
            Thread.currentThread().interrupt();
        } finally {
            byContainer.remove(id, Thread.currentThread());
        }
    }

    private static Duration duration(@Nullable Long nanos) {
        return nanos == null || nanos <= 0 ? DEFAULT_DURATION : Duration.ofNanos(nanos);
    }

    private static @Nullable String lastCheck(InspectContainerResponse container) {
        HealthState health = container.getState().getHealth();
        return health == null || health.getLog() == null || health.getLog().isEmpty()
                ? null
                : health.getLog().getLast().getStart();
    }

    @Override
    public void close() {
        byContainer.values().forEach(Thread::interrupt);
    }
}
