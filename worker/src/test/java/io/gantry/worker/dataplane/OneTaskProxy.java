package io.gantry.worker.dataplane;

import io.gantry.common.traffic.ServiceConnectNamespace;
import io.gantry.common.traffic.ServiceConnectNamespace.Alias;
import io.gantry.common.traffic.ServiceConnectNamespace.AppProtocol;
import io.gantry.common.traffic.ServiceConnectNamespace.Client;
import io.gantry.common.traffic.ServiceConnectNamespace.Endpoint;
import io.gantry.common.traffic.ServiceConnectNamespace.Ingress;
import io.gantry.common.traffic.ServiceConnectNamespace.Pool;
import io.gantry.common.traffic.ServiceConnectNamespace.Server;
import io.gantry.common.traffic.ServiceConnectNamespace.Settings;
import io.gantry.worker.network.OneTaskVpc;
import io.gantry.worker.network.ServiceConnectTasks;
import io.gantry.worker.serviceconnect.ListenerPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** The data plane's Service Connect part, in this JVM, for the task of a {@link OneTaskVpc}. */
public final class OneTaskProxy implements AutoCloseable {
    private static final String ADDRESS = "10.9.1.5";

    private final ScheduledExecutorService main = Executors.newSingleThreadScheduledExecutor();
    private final ServiceConnectTasks tasks;
    private final Client client;
    private ServedClients clients;
    private volatile ServedClients.Desired desired = ServedClients.Desired.NOTHING;

    /** The task's port 9000 is an ingress port for its port 8080. */
    public OneTaskProxy(OneTaskVpc vpc, String taskArn, Path directory) {
        this(
                vpc,
                new Client(taskArn.substring(taskArn.lastIndexOf('/') + 1), ADDRESS, List.of(new Ingress(9000, 8080))));
    }

    public OneTaskProxy(OneTaskVpc vpc, Client client) {
        tasks = vpc.networks().serviceConnect();
        this.client = client;
        clients = new ServedClients(ListenerPorts.ADDRESS);
        var _ = main.scheduleWithFixedDelay(this::reconcile, 0, 20, TimeUnit.MILLISECONDS);
    }

    private void reconcile() {
        try {
            clients.reconcile(desired, Role.ALONE);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** An alias for a port of the task itself. */
    public static Endpoint endpoint(String name, int port, AppProtocol protocol, int target) {
        return new Endpoint(
                new Alias(name, port),
                new Settings(name, protocol, 60, 15, "x-test", null),
                List.of(new Pool("all", 1, 1, List.of(new Server("self", ADDRESS, target, true)))));
    }

    /** An alias on port 80 for a port of the host's loopback. */
    public static Endpoint published(String name, int hostPort) {
        return new Endpoint(
                new Alias(name, 80),
                new Settings(name, AppProtocol.HTTP, 60, 15, "x-test", null),
                List.of(new Pool("all", 1, 1, List.of(new Server("host", "127.0.0.1", hostPort, true, true)))));
    }

    public void serve(Endpoint... endpoints) {
        var namespaces = List.of(new ServiceConnectNamespace(List.of(endpoints), List.of(client)));
        tasks.update(namespaces);
        desired = new ServedClients.Desired(tasks.directory().toString(), namespaces);
    }

    /** Forgets everything that a process keeps in memory. */
    public void restart() throws Exception {
        main.submit(() -> {
                    clients.close();
                    clients = new ServedClients(ListenerPorts.ADDRESS);
                })
                .get(60, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        main.execute(() -> clients.close());
        main.close();
    }
}
