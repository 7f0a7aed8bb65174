package io.gantry.worker.dataplane;

import io.gantry.common.traffic.ServiceConnectNamespace;
import io.gantry.common.traffic.ServiceConnectNamespace.Client;
import io.gantry.common.traffic.ServiceConnectNamespace.Endpoint;
import io.gantry.common.traffic.TrafficCounts;
import io.gantry.worker.network.WiredClient;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a proxy in each Service Connect task of the worker. Called on the main thread. */
final class ServedClients implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ServedClients.class);
    private static final Duration RETRY = Duration.ofSeconds(2);

    /**
     * What the worker writes.
     *
     * @param directory has a {@link WiredClient} for each task that has a network namespace
     */
    record Desired(String directory, List<ServiceConnectNamespace> namespaces) {
        static final Desired NOTHING = new Desired("", List.of());
    }

    private record Failure(String message, long retryAtNanos) {}

    private final Map<String, ServedClient> served = new HashMap<>();
    private final Map<String, Failure> failures = new HashMap<>();

    private final String address;

    /** The proxies listen on this address of their tasks' loopback. */
    ServedClients(String address) {
        this.address = address;
    }

    void reconcile(Desired desired, Role role) throws IOException {
        var tasks = new HashSet<String>();
        for (ServiceConnectNamespace namespace : desired.namespaces()) {
            for (Client client : namespace.clients()) {
                var wired = WiredClient.of(Path.of(desired.directory()), client.task());
                if (Files.exists(wired.namespace()) && Files.exists(wired.hosts())) {
                    tasks.add(client.task());
                    reconcile(client, wired, namespace.endpoints(), role);
                }
            }
        }
        failures.keySet().retainAll(tasks);
        served.forEach(
                (task, proxy) -> {
                    if (!tasks.contains(task)) {
                        proxy.close();
                    }
                });
        served.keySet().retainAll(tasks);
    }

    /** A task that fails does not keep the others from being updated. */
    private void reconcile(Client client, WiredClient wired, List<Endpoint> endpoints, Role role) {
        String task = client.task();
        Failure last = failures.get(task);
        if (last != null && System.nanoTime() - last.retryAtNanos() < 0) {
            return;
        }
        try {
            ServedClient proxy = served.get(task);
            if (proxy == null) {
                proxy = new ServedClient(client, wired, address);
                served.put(task, proxy);
            }
            proxy.reconcile(endpoints, role);
            failures.remove(task);
        } catch (Exception failure) {
            if (last == null || !last.message().equals(failure.toString())) {
                log.atWarn()
                        .addKeyValue("task", task)
                        .setCause(failure)
                        .log("Service Connect not applied, retrying");
            }
            failures.put(
                    task, new Failure(failure.toString(), System.nanoTime() + RETRY.toNanos()));
        }
    }

    List<String> failingTasks() {
        return failures.keySet().stream().sorted().toList();
    }

    Stream<Future<List<TrafficCounts>>> takeTraffic() {
        return served.values().stream().map(ServedClient::takeTraffic);
    }

    @Override
    public void close() {
        served.values().forEach(ServedClient::close);
    }
}
