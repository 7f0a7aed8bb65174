package io.gantry.worker.network;

import io.gantry.common.dns.DnsConfig;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.common.traffic.ServiceConnectNamespace;
import io.gantry.common.traffic.ServiceConnectNamespace.Client;
import io.gantry.worker.network.VpcNetworks.Attachment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Connects balancer nodes, name servers and proxies to the VPCs that {@link VpcNetworks} has set up. */
public final class ListenerWiring {
    private final VpcNetworks networks;
    private final @Nullable DataPlane plane;
    private final @Nullable DnsListener listener;

    ListenerWiring(VpcNetworks networks, @Nullable DataPlane plane, @Nullable DnsListener listener) {
        this.networks = networks;
        this.plane = plane;
        this.listener = listener;
    }

    /**
     * Connects balancer nodes to their VPCs and forwards their ports, after the last {@link VpcNetworks#update} has
     * been applied.
     *
     * @param errors gets, by id, why a balancer node is left out
     */
    public List<WiredBalancerNode> wire(List<BalancerNode> nodes, Map<String, String> errors)
            throws InterruptedException {
        if (plane == null && nodes.isEmpty()) {
            return List.of();
        }
        return networks.onLoop(() -> {
            var wired = new ArrayList<WiredBalancerNode>();
            for (BalancerNode node : nodes) {
                Attachment found = networks.find(node.id());
                if (found == null) {
                    // A later update has removed the balancer node.
                    continue;
                }
                try {
                    wired.add(
                            plane == null
                                    ? EmulatedAddresses.wire(node, found.vpc())
                                    : plane.wire(node, found.vpc(), found.eni()));
                } catch (IOException failure) {
                    errors.put(node.id(), String.valueOf(failure.getMessage()));
                }
            }
            if (plane != null) {
                plane.forwardListeners(nodes);
            }
            return wired;
        });
    }

    /**
     * The name servers that have zones, after the last {@link VpcNetworks#update} has been applied.
     *
     * @param errors gets an entry if a VPC is left out
     */
    public List<WiredNameServer> nameServers(DnsConfig dns, Map<String, String> errors) throws InterruptedException {
        var servers = new ArrayList<WiredNameServer>();
        DataPlane enforced = plane;
        if (enforced != null && !dns.vpcs().isEmpty()) {
            servers.addAll(networks.onLoop(() -> dns.vpcs().stream()
                    .flatMap(zones -> Stream.ofNullable(enforced.resolver(dns, zones)))
                    .toList()));
            if (servers.size() < dns.vpcs().size()) {
                errors.put("resolvers", "a VPC has no router");
            }
        }
        if (listener != null && !dns.published().isEmpty()) {
            servers.add(new WiredNameServer(
                    null, listener.address(), listener.port(), List.of(), dns.select(dns.published()), dns.checks()));
        }
        return servers;
    }

    /**
     * Connects the network interfaces of Service Connect tasks in network mode bridge, after the last
     * {@link VpcNetworks#update} has been applied.
     *
     * @param errors gets, by id, why a task is left out
     */
    public void wireBridgeTasks(List<ServiceConnectNamespace> namespaces, Map<String, String> errors)
            throws InterruptedException {
        List<String> tasks = namespaces.stream()
                .flatMap(each -> each.clients().stream())
                .filter(Client::onBridge)
                .map(Client::task)
                .toList();
        if (!tasks.isEmpty()) {
            networks.onLoop(() -> {
                tasks.forEach(task -> wireBridgeTask(task, errors));
                return tasks;
            });
        }
    }

    private void wireBridgeTask(String task, Map<String, String> errors) {
        Attachment found = networks.find(task);
        if (plane == null || found == null) {
            return;
        }
        try {
            networks.serviceConnect().wired(task).linkInterface(plane.wireProxy(found.vpc(), found.eni()));
        } catch (IOException failure) {
            errors.put(task, String.valueOf(failure.getMessage()));
        }
    }
}
