package io.gantry.worker.network;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/**
 * Routes public addresses from the host to a router, and answers ARP for those in a directly connected network. The
 * routes are in the table {@code local}, ahead of that for 127.0.0.0/8.
 */
final class PublicRoutes {
    private PublicRoutes() {}

    /** The addresses that are routed to a router. */
    static Set<String> actual(Shell host, Uplink uplink) throws IOException {
        Set<String> addresses = new HashSet<>();
        for (JsonNode route : host.list("route show table local via " + uplink.routerAddress())) {
            addresses.add(route.path("dst").asString());
        }
        return addresses;
    }

    static void reconcile(Shell host, Uplink uplink, Set<String> desired) throws IOException {
        Set<String> stale = actual(host, uplink);
        List<String> additions = proxyArp(host, desired);
        for (String address : desired) {
            if (!stale.remove(address)) {
                additions.add("route replace %s/32 via %s table local".formatted(address, uplink.routerAddress()));
            }
        }
        remove(host, uplink, stale);
        host.batch("ip", additions);
    }

    /** Adds the missing entries. A device loses them when it goes down, while the routes stay. */
    private static List<String> proxyArp(Shell host, Set<String> desired) throws IOException {
        Set<String> missing = new HashSet<>(desired);
        missing.removeIf(BalancerFronts::isLoopback);
        if (!missing.isEmpty()) {
            host.list("neigh show proxy")
                    .forEach(entry -> missing.remove(entry.path("dst").asString()));
        }
        List<String> commands = new ArrayList<>();
        if (missing.isEmpty()) {
            return commands;
        }
        for (JsonNode route : host.list("route show scope link")) {
            String network = route.path("dst").asString();
            for (String address : List.copyOf(missing)) {
                if (!network.equals("default") && BalancerFronts.contains(network, address)) {
                    missing.remove(address);
                    commands.add("neigh replace proxy "
                            + address
                            + " dev "
                            + route.path("dev").asString());
                }
            }
        }
        return commands;
    }

    private static void remove(Shell host, Uplink uplink, Set<String> addresses) throws IOException {
        if (addresses.isEmpty()) {
            return;
        }
        List<String> commands = new ArrayList<>();
        for (JsonNode entry : host.list("neigh show proxy")) {
            String address = entry.path("dst").asString();
            if (addresses.contains(address)) {
                commands.add("neigh del proxy " + address + " dev "
                        + entry.path("dev").asString());
            }
        }
        for (String address : addresses) {
            commands.add("route del %s/32 via %s table local".formatted(address, uplink.routerAddress()));
        }
        host.delete(commands);
    }
}
