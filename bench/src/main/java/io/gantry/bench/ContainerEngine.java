package io.gantry.bench;

import static java.util.Objects.requireNonNull;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Container;
import com.github.dockerjava.api.model.ContainerConfig;
import com.github.dockerjava.api.model.Event;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.core.DefaultDockerClientConfig;
import com.github.dockerjava.core.DockerClientImpl;
import com.github.dockerjava.zerodep.ZerodepDockerHttpClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Docker on this machine, and the containers of a benchmark, which all have a label. */
final class ContainerEngine {
    static final Map<String, String> LABEL = Map.of("io.gantry.bench", "yes");

    private static final Duration LOOK = Duration.ofMillis(500);
    private static final double IDLE = 0.05;
    private static final int PATIENCE_MINUTES = 10;

    private final DockerClient client;

    /** A permit for each container that has started and that nobody has waited for yet. */
    private final Semaphore started = new Semaphore(0);

    private final ResultCallback.Adapter<Event> starts;

    /** Connects to it; at the end all containers go. */
    ContainerEngine(Scratch scratch) throws InterruptedException {
        client = connect();
        scratch.atTheEnd(this::clear);
        try {
            client.pingCmd().exec();
        } catch (RuntimeException silent) {
            throw new Unprepared("This compares with Docker, which does not answer. On Debian or Ubuntu, as root:"
                    + " apt-get install docker.io busybox-static");
        }
        starts = client.eventsCmd()
                .withEventFilter("start")
                .withLabelFilter(LABEL)
                .exec(counter());
        starts.awaitStarted(1, TimeUnit.MINUTES);
    }

    private static DockerClient connect() {
        DefaultDockerClientConfig config =
                DefaultDockerClientConfig.createDefaultConfigBuilder().build();
        return DockerClientImpl.getInstance(
                config,
                new ZerodepDockerHttpClient.Builder()
                        .dockerHost(config.getDockerHost())
                        .sslConfig(config.getSSLConfig())
                        .build());
    }

    private ResultCallback.Adapter<Event> counter() {
        return new ResultCallback.Adapter<>() {
            @Override
            public void onNext(Event event) {
                started.release();
            }
        };
    }

    DockerClient client() {
        return client;
    }

    /** Something that makes the engine start containers. */
    interface Order {
        void give() throws Exception;
    }

    /** Seconds from an order until the engine has started so many containers. */
    double seconds(int containers, Order order) throws Exception {
        forgetStarts();
        long began = System.nanoTime();
        order.give();
        awaitStarts(containers);
        return (System.nanoTime() - began) / 1e9;
    }

    /** From now on, only containers count that start later. */
    void forgetStarts() {
        started.drainPermits();
    }

    /** Returns as soon as so many have started. */
    void awaitStarts(int containers) throws InterruptedException {
        if (!started.tryAcquire(containers, PATIENCE_MINUTES, TimeUnit.MINUTES)) {
            throw new IllegalStateException("waited in vain for " + containers + " containers");
        }
    }

    List<Container> running() {
        return client.listContainersCmd().withLabelFilter(LABEL).exec();
    }

    /** What the engine knows of one of those that run. */
    InspectContainerResponse inspectOne() {
        return client.inspectContainerCmd(running().getFirst().getId()).exec();
    }

    /** Starts another with the very settings of one. */
    void startLike(InspectContainerResponse one) {
        ContainerConfig config = one.getConfig();
        // Its group is that of a task, which may be gone.
        HostConfig settings = one.getHostConfig().withCgroupParent(null);
        String id = client.createContainerCmd(requireNonNull(config.getImage()))
                .withCmd(requireNonNull(config.getCmd()))
                .withEnv(requireNonNull(config.getEnv()))
                .withLabels(LABEL)
                .withHostConfig(settings)
                .exec()
                .getId();
        client.startContainerCmd(id).exec();
    }

    /** Kills some as if they had failed. */
    void kill(int count) {
        running().stream()
                .limit(count)
                .parallel()
                .forEach(each -> client.killContainerCmd(each.getId()).exec());
    }

    /** Waits until none runs and the engine has nothing left to do; removes what has stopped. */
    void settle() {
        Scratch.await("the containers' end", () -> running().isEmpty() ? this : null);
        removeAll();
        rest();
    }

    /** Removes them, whether or not they run. */
    void removeAll() {
        removeAll(client);
    }

    private static void removeAll(DockerClient client) {
        client.listContainersCmd().withShowAll(true).withLabelFilter(LABEL).exec().stream()
                .parallel()
                .forEach(each -> remove(client, each));
    }

    private static void remove(DockerClient client, Container container) {
        try {
            client.removeContainerCmd(container.getId()).withForce(true).exec();
        } catch (NotFoundException | ConflictException gone) {
            // Whoever had it started removes it too.
            return;
        }
    }

    /** Waits until the engine's processes do next to nothing. */
    void rest() {
        Scratch.await("an idle engine", this::isIdle);
    }

    private @Nullable Boolean isIdle() {
        long before = cpuNanos();
        try {
            Thread.sleep(LOOK);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(interrupted);
        }
        return cpuNanos() - before < LOOK.toNanos() * IDLE ? true : null;
    }

    private static long cpuNanos() {
        return ProcessHandle.allProcesses()
                .map(ProcessHandle::info)
                .filter(each -> each.command().orElse("").matches(".*/(dockerd|containerd)"))
                .mapToLong(each -> each.totalCpuDuration().orElse(Duration.ZERO).toNanos())
                .sum();
    }

    /** Whoever is still about to start some loses the connection first. */
    private void clear() {
        try (DockerClient last = connect()) {
            starts.close();
            client.close();
            removeAll(last);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
