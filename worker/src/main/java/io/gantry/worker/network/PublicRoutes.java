package io.gantry.worker.network;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/**
 * Routes public addresses from the host to a router, and answers ARP for those in a directly
 * connected network. The routes are in the table {@code local}, ahead of that for 127.0.0.0/8.
 */
final class PublicRoutes {
    private PublicRoutes() {}

    static void reconcile(Shell host, Uplink uplink, Set<String> desired) throws IOException {
        Set<String> stale = new HashSet<>();
        for (JsonNode route : host.list("route show table local via " + uplink.routerAddress())) {
            stale.add(route.path("dst").asString());
        }
        List<String> additions = new ArrayList<>();
        for (String address : desired) {
            if (!stale.remove(address)) {
                additions.addAll(proxyArp(host, address));
                additions.add(
                        "route replace %s/32 via %s table local"
                                .formatted(address, uplink.routerAddress()));
            }
        }
        remove(host, uplink, stale);
        host.batch("ip", additions);
    }

    private static List<String> proxyArp(Shell host, String address) throws IOException {
        if (!address.startsWith("127.")) {
            for (JsonNode route : host.list("route show scope link match " + address)) {
                if (!route.path("dst").asString().equals("default")) {
                    return List.of(
                            "neigh replace proxy "
                                    + address
                                    + " dev "
                                    + route.path("dev").asString());
                }
            }
        }
        return List.of();
    }

    private static void remove(Shell host, Uplink uplink, Set<String> addresses)
            throws IOException {
        if (addresses.isEmpty()) {
            return;
        }
        List<String> commands = new ArrayList<>();
        for (JsonNode entry : host.list("neigh show proxy")) {
            String address = entry.path("dst").asString();
            if (addresses.contains(address)) {
                commands.add("neigh del proxy " + address + " dev " + entry.path("dev").asString());
            }
        }
        for (String address : addresses) {
            commands.add(
                    "route del %s/32 via %s table local"
                            .formatted(address, uplink.routerAddress()));
        }
        host.delete(commands);
    }
}
