package io.gantry.worker.dataplane;

import io.gantry.common.traffic.ServiceConnectNamespace.Client;
import io.gantry.common.traffic.ServiceConnectNamespace.Endpoint;
import io.gantry.common.traffic.TrafficCounts;
import io.gantry.worker.balancer.BalancerServer;
import io.gantry.worker.network.WiredClient;
import io.gantry.worker.serviceconnect.HostsFile;
import io.gantry.worker.serviceconnect.ListenerPorts;
import io.gantry.worker.serviceconnect.ProxyConfigs;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The Service Connect proxy in the network namespace of one task. Called on the main thread. */
final class ServedClient implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ServedClient.class);
    private static final long TIMEOUT_SECONDS = 30;

    private final Client client;
    private final WiredClient wired;
    private final NetworkNamespace namespace;

    /** One for each namespace, because an instance merges servers of equal address and port. */
    private final Vertx vertx;

    private final BalancerServer egress;
    private final BalancerServer ingress;
    private ListenerPorts ports = ListenerPorts.NONE;
    private @Nullable ListenerPorts forwarded;
    private @Nullable List<Endpoint> applied;

    ServedClient(Client client, WiredClient wired) throws IOException {
        this.client = client;
        this.wired = wired;
        namespace = new NetworkNamespace(wired.namespace().toString());
        vertx = Transports.in(namespace);
        egress = server(ListenerPorts.ADDRESS);
        ingress = server(client.address());
    }

    private BalancerServer server(String address) {
        return new BalancerServer(
                new BalancerServer.Environment(
                        vertx, vertx, address, port -> port, (_, _, _) -> true, _ -> {}));
    }

    /**
     * The rules come first, because those of an earlier process may lead to the port of another
     * endpoint. A name appears in the hosts file last, when it can be called.
     */
    void reconcile(List<Endpoint> endpoints) throws IOException, TimeoutException {
        if (endpoints.equals(applied)) {
            return;
        }
        if (applied == null && !client.ingress().isEmpty()) {
            await(ingress.apply(ProxyConfigs.ingress(client.ingress())));
        }
        applied = null;
        ports = ports.next(endpoints);
        HostsFile hosts =
                ports.equals(forwarded) ? null : HostsFile.of(wired.readHosts(), ports.names());
        if (hosts != null) {
            forwarded = null;
            wired.applyRules(ports.nftables(hosts));
        }
        await(egress.apply(ProxyConfigs.egress(endpoints, ports)));
        if (hosts != null) {
            Files.writeString(wired.hosts(), hosts.addition(), StandardOpenOption.APPEND);
            forwarded = ports;
        }
        applied = endpoints;
    }

    /** Without the endpoints that the task did not call. */
    Future<List<TrafficCounts>> takeTraffic() {
        return egress.takeTraffic(client.task())
                .map(
                        all ->
                                all.stream()
                                        .filter(
                                                each ->
                                                        !each.target().isEmpty()
                                                                && !each.counters().isEmpty())
                                        .toList());
    }

    private static void await(Future<?> future) throws TimeoutException {
        future.await(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        try (namespace) {
            await(Future.join(egress.close(), ingress.close()).eventually(vertx::close));
        } catch (Exception failure) {
            log.atWarn()
                    .addKeyValue("task", client.task())
                    .setCause(failure)
                    .log("Service Connect proxy not closed");
        }
    }
}
