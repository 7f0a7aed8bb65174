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

    private record Failure(String task, String message, long retryAtNanos) {}

    private final Map<WiredClient, ServedClient> served = new HashMap<>();
    private final Map<WiredClient, Failure> failures = new HashMap<>();

    private final String address;

    /** The proxies listen on this address of their tasks' loopback. */
    ServedClients(String address) {
        this.address = address;
    }

    void reconcile(Desired desired, Role role) throws IOException {
        var present = new HashSet<WiredClient>();
        for (ServiceConnectNamespace namespace : desired.namespaces()) {
            for (Client client : namespace.clients()) {
                var task = WiredClient.of(Path.of(desired.directory()), client.task());
                for (WiredClient wired : client.onBridge() ? task.containers() : List.of(task)) {
                    if (Files.exists(wired.namespace()) && Files.exists(wired.hosts())) {
                        present.add(wired);
                        reconcile(client, wired, task.namespace(), namespace.endpoints(), role);
                    }
                }
            }
        }
        failures.keySet().retainAll(present);
        served.forEach((wired, proxy) -> {
            if (!present.contains(wired)) {
                proxy.close();
            }
        });
        served.keySet().retainAll(present);
    }

    /** A task that fails does not keep the others from being updated. */
    private void reconcile(Client client, WiredClient wired, Path vpcNamespace, List<Endpoint> endpoints, Role role) {
        String task = client.task();
        Failure last = failures.get(wired);
        if (last != null && System.nanoTime() - last.retryAtNanos() < 0) {
            return;
        }
        try {
            ServedClient proxy = served.get(wired);
            if (proxy == null) {
                proxy = new ServedClient(client, wired, vpcNamespace, address);
                served.put(wired, proxy);
            }
            proxy.reconcile(endpoints, role);
            failures.remove(wired);
        } catch (Exception failure) {
            if (last == null || !last.message().equals(failure.toString())) {
                log.atWarn().addKeyValue("task", task).setCause(failure).log("Service Connect not applied, retrying");
            }
            failures.put(wired, new Failure(task, failure.toString(), System.nanoTime() + RETRY.toNanos()));
        }
    }

    List<String> failingTasks() {
        return failures.values().stream().map(Failure::task).distinct().sorted().toList();
    }

    Stream<Future<List<TrafficCounts>>> takeTraffic() {
        return served.values().stream().map(ServedClient::takeTraffic);
    }

    @Override
    public void close() {
        served.values().forEach(ServedClient::close);
    }
}
