package io.gantry.worker.dataplane;

import io.gantry.common.traffic.BalancerConfig;
import io.gantry.common.traffic.ServiceConnectNamespace.Client;
import io.gantry.common.traffic.ServiceConnectNamespace.Endpoint;
import io.gantry.common.traffic.TrafficCounts;
import io.gantry.worker.balancer.BalancerServer;
import io.gantry.worker.balancer.BalancerServer.Side;
import io.gantry.worker.network.WiredClient;
import io.gantry.worker.serviceconnect.EgressConfig;
import io.gantry.worker.serviceconnect.HostsFile;
import io.gantry.worker.serviceconnect.ListenerPorts;
import io.gantry.worker.serviceconnect.ProxyConfigs;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Service Connect proxy in the network namespace of one task or, in network mode bridge, one container. Called on
 * the main thread.
 */
final class ServedClient implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ServedClient.class);
    private static final long TIMEOUT_SECONDS = 180;

    private final Client client;
    private final WiredClient wired;
    private final String address;
    private final PortRedirects redirects;
    private final NetworkNamespace namespace;

    /** One for each namespace, because an instance merges servers of equal address and port. */
    private final Vertx vertx;

    /** Calls the servers in the VPC; the other instance listens, and calls host ports. */
    private final Vertx vpc;

    private final BalancerServer egress;
    private final BalancerServer ingress;
    private EgressConfig rendered = EgressConfig.NONE;
    private @Nullable ListenerPorts forwarded;
    private @Nullable List<Endpoint> applied;
    private @Nullable Role appliedRole;
    private boolean wasSuccessor;

    ServedClient(Client client, WiredClient wired, Path vpcNamespace, String address) throws IOException {
        this.address = address;
        redirects = new PortRedirects(wired.namespace(), client.address());
        this.client = client;
        this.wired = wired;
        namespace = new NetworkNamespace(wired.namespace().toString());
        vertx = Transports.in(namespace, client.foreign() ? namespace::call : Transports.HOST, Transports.ALL_CORES);
        vpc = Transports.in(namespace, client.onBridge() ? Transports.at(vpcNamespace) : namespace::call, 1);
        egress = server(address);
        ingress = server(client.address());
    }

    private BalancerServer server(String address) {
        return new BalancerServer(
                new BalancerServer.Environment(vertx, vpc, 1, address, port -> port, (_, _, _) -> true, _ -> {}));
    }

    void reconcile(List<Endpoint> endpoints, Role role) throws IOException, TimeoutException {
        if (role != appliedRole) {
            applied = null;
            if (role == Role.ALONE) {
                // The old process may have replaced the rules of a task that was starting.
                forwarded = null;
            }
        }
        if (!client.ingress().isEmpty()) {
            reconcileIngress(role);
        }
        if (!endpoints.equals(applied)) {
            applyEgress(endpoints, role);
        }
        // Equal endpoints may be other objects, with which each later comparison would take long.
        applied = endpoints;
        appliedRole = role;
    }

    private void reconcileIngress(Role role) throws IOException, TimeoutException {
        boolean successor = role == Role.SUCCESSOR;
        wasSuccessor |= successor;
        if (role != appliedRole && role != Role.RETIRED) {
            Set<Side> sides = EnumSet.of(successor ? Side.HOST_EPHEMERAL : Side.HOST);
            if (wasSuccessor) {
                sides.add(Side.HOST_EPHEMERAL);
            }
            await(ingress.apply(ProxyConfigs.ingress(client.ingress()), sides));
        }
        if (successor) {
            redirects.renew(await(ingress.boundPorts(Side.HOST_EPHEMERAL)));
        }
    }

    /**
     * The rules come first, because those of a process that died may lead to the port of another endpoint; those of one
     * that is being replaced work until the listeners are there. A name appears in the hosts file last, when it can be
     * called.
     */
    private void applyEgress(List<Endpoint> endpoints, Role role) throws IOException, TimeoutException {
        applied = null;
        rendered = rendered.next(endpoints);
        ListenerPorts ports = rendered.ports();
        BalancerConfig config = rendered.balancer();
        if (role == Role.RETIRED) {
            await(egress.apply(Retirement.withoutKeepAlive(config)));
        } else if (ports.equals(forwarded)) {
            await(egress.apply(config));
        } else {
            forwarded = null;
            if (role == Role.SUCCESSOR) {
                await(egress.apply(config));
            }
            HostsFile hosts = HostsFile.of(wired.readHosts(), ports.names());
            wired.applyRules(ports.nftables(hosts, address));
            await(egress.apply(config));
            Files.writeString(wired.hosts(), hosts.addition(), StandardOpenOption.APPEND);
            forwarded = ports;
        }
    }

    /** Without the endpoints that the task did not call. */
    Future<List<TrafficCounts>> takeTraffic() {
        return egress.takeTraffic(client.task())
                .map(all -> all.stream()
                        .filter(each ->
                                !each.target().isEmpty() && !each.counters().isEmpty())
                        .toList());
    }

    private static <T> T await(Future<T> future) throws TimeoutException {
        return future.await(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        try (namespace) {
            await(Future.join(egress.close(), ingress.close())
                    .eventually(() -> Future.join(vpc.close(), vertx.close())));
        } catch (Exception failure) {
            log.atWarn().addKeyValue("task", client.task()).setCause(failure).log("Service Connect proxy not closed");
        }
    }
}
