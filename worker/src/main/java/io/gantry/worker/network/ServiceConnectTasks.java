package io.gantry.worker.network;

import io.gantry.common.traffic.ServiceConnectNamespace;
import io.gantry.worker.runtime.TaskNetworks;
import io.gantry.worker.serviceconnect.HostsFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Hands the namespaces of Service Connect tasks to the data-plane process. */
public final class ServiceConnectTasks {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Duration POLL = Duration.ofMillis(50);

    private final Path directory;
    private volatile Set<String> tasks = Set.of();

    ServiceConnectTasks(Path directory) {
        this.directory = directory;
    }

    /** Has a {@link WiredClient} for each task. */
    public Path directory() {
        return directory;
    }

    /** Takes effect for the tasks that start from now on. */
    public void update(List<ServiceConnectNamespace> namespaces) {
        tasks = namespaces.stream()
                .flatMap(namespace -> namespace.clients().stream())
                .map(ServiceConnectNamespace.Client::task)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Deletes the links of tasks that have stopped. */
    public synchronized void removeStale() throws IOException {
        if (!Files.isDirectory(directory)) {
            return;
        }
        try (Stream<Path> children = Files.list(directory)) {
            for (Path child : children.toList()) {
                if (!tasks.contains(child.getFileName().toString())) {
                    new WiredClient(child).delete();
                }
            }
        }
    }

    WiredClient wired(String task) {
        return WiredClient.of(directory, task);
    }

    boolean contains(String task) {
        return tasks.contains(task);
    }

    /**
     * Waits until the task's endpoints are in effect.
     *
     * @param hosts the task's hosts file; null to make one from the machine's
     * @return that file
     */
    Path join(WiredClient client, Path namespace, @Nullable Path hosts) throws IOException, InterruptedException {
        link(client, namespace, hosts);
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!client.readHosts().contains(HostsFile.MARKER)) {
            if (System.nanoTime() - deadline >= 0) {
                throw TaskNetworks.failure(
                        "the Service Connect proxy did not start; see data-plane/data-plane.log in the worker's data directory");
            }
            Thread.sleep(POLL);
        }
        return client.hosts();
    }

    private synchronized void link(WiredClient client, Path namespace, @Nullable Path hosts) throws IOException {

        if (!Files.exists(client.namespace()) || !Files.exists(client.hosts())) {
            client.link(namespace, hosts);
        }
    }
}
