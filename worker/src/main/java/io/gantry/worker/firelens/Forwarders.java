package io.gantry.worker.firelens;

import io.gantry.worker.core.ContainerKey;
import io.gantry.worker.runtime.ContainerStreams;
import io.gantry.worker.runtime.LogLosses;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one {@link Forwarder} at a time for each container. */
public final class Forwarders {
    private static final Logger log = LoggerFactory.getLogger(Forwarders.class);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(1);

    private final Map<ContainerKey, Thread> threads = new ConcurrentHashMap<>();
    private final ContainerStreams streams;
    private final LogLosses losses;

    public Forwarders(ContainerStreams streams, LogLosses losses) {
        this.losses = losses;
        this.streams = streams;
    }

    /** Forwards until the container exits; called each time it starts or is adopted. */
    public void forward(
            ContainerKey key, RouterDirectory directory, String containerId, String engineName, boolean acknowledged) {
        var origin = new ForwardBatch.Origin(
                RouterConfig.tag(key.containerName(), directory.taskId()), containerId, engineName);
        var forwarder = new Forwarder(
                streams, losses, origin, directory.socket(), directory.checkpoint(containerId), acknowledged);
        threads.compute(
                key, (_, previous) -> Thread.ofVirtual().name("firelens").start(() -> runAfter(previous, forwarder)));
    }

    private static void runAfter(@Nullable Thread previous, Forwarder forwarder) {
        try {
            if (previous != null) {
                previous.join();
            }
            forwarder.run();
        } catch (InterruptedException stopped) {
            if (previous != null) {
                previous.interrupt();
            }
            Thread.currentThread().interrupt();
        }
    }

    /** Waits until a router has received the output of its task's containers that have exited. */
    public void awaitDelivered(String taskArn, Predicate<ContainerKey> exited, Duration timeout)
            throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        for (Map.Entry<ContainerKey, Thread> entry : threads.entrySet()) {
            ContainerKey key = entry.getKey();
            if (key.taskArn().equals(taskArn)
                    && exited.test(key)
                    && !entry.getValue().join(Duration.ofNanos(deadline - System.nanoTime()))) {
                log.atWarn()
                        .addKeyValue("task", taskArn)
                        .addKeyValue("container", key.containerName())
                        .log("log router stops with undelivered output");
            }
        }
    }

    /** Stops the forwarders of some containers and keeps their checkpoints. */
    public void stop(Predicate<ContainerKey> which) {
        List<Thread> stopping = new ArrayList<>();
        for (ContainerKey key : List.copyOf(threads.keySet())) {
            Thread thread = which.test(key) ? threads.remove(key) : null;
            if (thread != null) {
                thread.interrupt();
                stopping.add(thread);
            }
        }
        try {
            for (Thread thread : stopping) {
                if (!thread.join(STOP_TIMEOUT)) {
                    log.warn("log forwarder did not stop in time");
                }
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
