package io.gantry.worker.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.NotFoundException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops containers: sends their stop signal, then SIGKILL after the timeout. The worker waits in between instead of the
 * container engine, and limits concurrent signals: Docker 20.10 hangs when some hundred containers are killed at once.
 */
final class ContainerStops {
    private static final Logger log = LoggerFactory.getLogger(ContainerStops.class);
    private static final int MAX_CONCURRENT_SIGNALS = 4;
    private static final String DEFAULT_SIGNAL = "SIGTERM";

    private final DockerClient client;
    private final RunningContainers running;
    private final Semaphore signalPermits = new Semaphore(MAX_CONCURRENT_SIGNALS, true);
    private final Map<String, String> signals = new ConcurrentHashMap<>();
    private final Set<String> unwanted = ConcurrentHashMap.newKeySet();

    ContainerStops(DockerClient client, RunningContainers running) {
        this.client = client;
        this.running = running;
    }

    /**
     * Returns once the container does not run any more.
     *
     * @param timeoutMillis between the stop signal and SIGKILL
     */
    void stop(String id, long timeoutMillis) throws InterruptedException {
        CompletableFuture<Void> end = running.end(id);
        try {
            if (signal(id)) {
                end.get(timeoutMillis, TimeUnit.MILLISECONDS);
            }
        } catch (TimeoutException ignoresSignals) {
            kill(id);
        } catch (ExecutionException impossible) {
            throw new IllegalStateException(impossible);
        } finally {
            running.forgetEnd(id);
        }
    }

    /** Records a container's stop signal; call it before the container is stopped. */
    void recordStopSignal(InspectContainerResponse container) {
        // The library has no getter for it, and keeps what it does not know at the root only.
        if (container.getRawValues().get("Config") instanceof Map<?, ?> config
                && config.get("StopSignal") instanceof String own
                && !own.isEmpty()) {
            signals.put(container.getId(), own);
        }
    }

    void forget(String id) {
        signals.remove(id);
    }

    /** False if it does not run. */
    private boolean signal(String id) throws InterruptedException {
        signalPermits.acquire();
        try {
            String signal = signals.getOrDefault(id, DEFAULT_SIGNAL);
            client.killContainerCmd(id).withSignal(signal).exec();
            return true;
        } catch (NotFoundException | ConflictException ended) {
            log.atDebug().addKeyValue("id", id).log("already stopped");
            return false;
        } finally {
            signalPermits.release();
        }
    }

    private void kill(String id) throws InterruptedException {
        signalPermits.acquire();
        try {
            client.killContainerCmd(id).exec();
        } catch (NotFoundException | ConflictException ended) {
            log.atDebug().addKeyValue("id", id).log("ended by itself");
        } finally {
            signalPermits.release();
        }
    }

    /** Kills a container that no task accounts for; once, however often it is seen. */
    void killUnwanted(String id) {
        if (!unwanted.add(id)) {
            return;
        }
        log.atWarn().addKeyValue("id", id).log("a container runs although its end was reported, stopping it");
        try {
            kill(id);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } finally {
            unwanted.remove(id);
        }
    }
}
