package io.gantry.worker.network;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Renders a worker's packet filter rules in the host's own network namespace. */
final class HostRules {

    /**
     * What tasks reach through the host.
     *
     * @param endpointPort the metadata endpoint's port on the loopback; 0 if there is none
     * @param resolver the host's name server; null if it has none
     */
    record Services(int endpointPort, @Nullable String resolver) {}

    private HostRules() {}

    private static String chains(NetworkNames names) {
        return """
            add table ip %1$s
            flush table ip %1$s
            table ip %1$s {
              chain input { type filter hook input priority -10; }
              chain tunnel { }
              chain forward { type filter hook forward priority -10; }
              chain services { type nat hook prerouting priority -110; }
              chain siblings { type nat hook output priority -100; }
              chain outbound { type nat hook postrouting priority srcnat; }
            }
            add rule ip %1$s input iifname "%3$s*" udp dport %2$d drop
            add rule ip %1$s input iif != lo udp dport %2$d jump tunnel
            """.formatted(names.table(), names.port(), Uplink.DEVICE_PREFIX);
    }

    /** All that {@link #nftables} depends on; it stays equal while tasks come and go on the same workers. */
    static List<?> inputs(Map<Uplink, LocalVpc> routers, Services services) {
        var inputs = new ArrayList<Object>(List.of(services));
        routers.forEach((uplink, view) -> {
            inputs.addAll(List.of(uplink, view.vpc().foreign(), view.stages()));
            view.reachable().forEach(each -> inputs.addAll(List.of(each.vpc().vni(), each.hosts())));
        });
        return inputs;
    }

    /** The input of {@code nft -f}. */
    static String nftables(NetworkNames names, Map<Uplink, LocalVpc> routers, Services services) {
        Stream.Builder<String> rules = Stream.builder();
        for (String sender : senders(routers.values())) {
            rules.add("tunnel ip saddr " + sender + " accept");
        }
        for (Tunnel peer : peers(routers.values())) {
            // After masquerading, a container's packet would look like this worker's.
            rules.add("forward ip daddr %s udp dport %d drop".formatted(peer.address(), peer.port()));
        }
        rules.add("tunnel drop");
        routers.forEach((uplink, view) -> uplink(uplink, view, services, rules));
        return chains(names)
                + rules.build()
                        .map(rule -> "add rule ip " + names.table() + ' ' + rule + '\n')
                        .collect(Collectors.joining());
    }

    static TunnelPolicies policies(NetworkNames names, Collection<LocalVpc> views) {
        return new TunnelPolicies(names.port(), senders(views), peers(views));
    }

    private static List<Tunnel> peers(Collection<LocalVpc> views) {
        return views.stream().flatMap(view -> view.peers().stream()).distinct().toList();
    }

    /** The addresses from which the tunnel port accepts packets. */
    private static List<String> senders(Collection<LocalVpc> views) {
        return views.stream()
                .flatMap(view -> view.plainPeers().stream())
                .map(Tunnel::address)
                .distinct()
                .toList();
    }

    private static void uplink(Uplink uplink, LocalVpc view, Services services, Stream.Builder<String> rules) {
        String from = "iifname \"" + uplink.device() + '"';
        String toHost = "services " + from + " ip daddr " + uplink.hostAddress();
        if (services.endpointPort() != 0) {
            rules.add("%s tcp dport %d dnat ip to 127.0.0.1:%d"
                    .formatted(toHost, view.tunnel().port(), services.endpointPort()));
        }
        if (services.resolver() != null) {
            rules.add(toHost + " meta l4proto { tcp, udp } th dport 53 dnat ip to " + services.resolver());
        }
        // The uplink routes loopback addresses, which must not open the host's loopback services.
        rules.add("input " + from + " ip daddr 127.0.0.0/8 ct status & dnat == 0 drop");
        if (view.vpc().foreign()) {
            BridgeFilter.dropToDefaultBridges(uplink.device()).forEach(rules);
        }
        rules.add("outbound " + from + " masquerade");
        for (Tunnel peer : view.peers()) {
            if (view.isOnThisMachine(peer)) {
                rules.add("siblings ip daddr %s udp dport %d redirect".formatted(uplink.routerAddress(), peer.port()));
            }
        }
    }

    /**
     * The input of {@code iptables-restore --noflush}. Docker sets the policy of FORWARD to DROP, which no other table
     * can override; the routers filter this traffic themselves.
     */
    static String iptables(NetworkNames names, Collection<Uplink> uplinks) {
        var script = new StringBuilder("*filter\n:" + names.chain() + " - [0:0]\n");
        for (Uplink uplink : uplinks) {
            for (String direction : List.of(" -i ", " -o ")) {
                script.append("-A " + names.chain() + direction + uplink.device() + " -j ACCEPT\n");
            }
        }
        return script + "COMMIT\n";
    }
}
