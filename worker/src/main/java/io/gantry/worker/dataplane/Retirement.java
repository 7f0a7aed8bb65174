package io.gantry.worker.dataplane;

import io.gantry.common.traffic.BalancerConfig;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.common.traffic.ServiceConnectNamespace;
import io.gantry.common.traffic.ServiceConnectNamespace.Endpoint;
import io.gantry.worker.dataplane.DataPlaneFiles.Desired;
import io.gantry.worker.network.WiredBalancerNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;

/** The desired states of a process that is being replaced; pure. */
final class Retirement {
    private Retirement() {}

    /** Whether Service Connect has changed in a way that the old process cannot follow. */
    static boolean needsSuccessor(Desired old, Desired latest) {
        return !serviceConnect(old, latest)
                .namespaces()
                .equals(latest.serviceConnect().namespaces());
    }

    /** While its successor starts, the old process serves all but new clients and aliases. */
    static Desired whileStarting(Desired old, Desired latest) {
        return new Desired(
                latest.sequence(),
                latest.nodes(),
                latest.nameServers(),
                serviceConnect(old, latest),
                latest.shared(),
                false);
    }

    /**
     * The old process releases its name servers and LAN addresses, and closes each HTTP connection after its next
     * response, which comes from the latest targets.
     *
     * @param stopListening for balancer nodes with emulated awsvpc, whose connections cannot be redirected
     */
    static Desired retired(Desired old, Desired latest, boolean stopListening) {
        var nodes = new ArrayList<WiredBalancerNode>();
        for (WiredBalancerNode wired : old.nodes()) {
            latest.nodes().stream()
                    .filter(each -> each.node().id().equals(wired.node().id()))
                    .forEach(each -> nodes.add(retired(wired, each.node().config(), stopListening)));
        }
        return new Desired(old.sequence(), nodes, List.of(), serviceConnect(old, latest), old.shared(), true);
    }

    /**
     * A running balancer node keeps the address that it has bound. Naming another one takes it out of the comparison of
     * {@link SharedListeners}, where it would cut its connections or stop other balancer nodes.
     */
    private static WiredBalancerNode retired(WiredBalancerNode wired, BalancerConfig latest, boolean stopListening) {
        BalancerNode node = wired.node();
        BalancerConfig config = withoutKeepAlive(latest);
        return new WiredBalancerNode(
                new BalancerNode(
                        node.id(),
                        node.address().isEmpty() ? "" : "retired-" + node.id(),
                        node.ingress(),
                        node.nodes(),
                        stopListening && wired.namespace() == null ? config.withoutListeners() : config,
                        node.shared()),
                wired.namespace(),
                null);
    }

    static BalancerConfig withoutKeepAlive(BalancerConfig config) {
        var attributes = new HashMap<>(config.attributes());
        attributes.put("client_keep_alive.seconds", "0");
        return new BalancerConfig(
                config.arn(), config.type(), config.vpcId(), attributes, config.listeners(), config.targetGroups());
    }

    /**
     * Open connections get the latest servers. The aliases stay, since a change would make the old process point the
     * task's rules back at itself.
     */
    private static ServedClients.Desired serviceConnect(Desired old, Desired latest) {
        return new ServedClients.Desired(
                old.serviceConnect().directory(),
                old.serviceConnect().namespaces().stream()
                        .map(namespace -> withLatestServers(namespace, latest))
                        .toList());
    }

    private static ServiceConnectNamespace withLatestServers(ServiceConnectNamespace old, Desired latest) {
        List<Endpoint> endpoints = latest.serviceConnect().namespaces().stream()
                .filter(each -> !Collections.disjoint(tasks(each), tasks(old)))
                .flatMap(each -> each.endpoints().stream())
                .toList();
        return new ServiceConnectNamespace(
                old.endpoints().stream().map(each -> latestOf(each, endpoints)).toList(), old.clients());
    }

    private static Endpoint latestOf(Endpoint old, List<Endpoint> endpoints) {
        return endpoints.stream()
                .filter(each -> each.alias().equals(old.alias()))
                .filter(each -> each.settings().protocol() == old.settings().protocol())
                .findFirst()
                .orElse(old);
    }

    private static List<String> tasks(ServiceConnectNamespace namespace) {
        return namespace.clients().stream()
                .map(ServiceConnectNamespace.Client::task)
                .toList();
    }
}
