package io.gantry.worker.network;

import io.gantry.common.model.IpRange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * Finds the balancer addresses that this machine holds and another machine holds too, as when a firewall drops VRRP.
 * Each check reads the answers to the ARP requests of the previous one.
 */
final class AddressConflicts {
    private final Shell host;
    private Set<String> answered = Set.of();

    AddressConflicts(Shell host) {
        this.host = host;
    }

    /**
     * Returns the other holder's MAC address by address. It has to answer twice in a row, since an address that is
     * handed over has two holders for a moment.
     *
     * @param devices by the LAN address of each balancer node
     */
    Map<String, String> check(Map<String, String> devices) throws IOException {
        Map<String, String> held = new HashMap<>(devices);
        if (!held.isEmpty()) {
            held.keySet()
                    .retainAll(host.list("addr show").findValues("local").stream()
                            .map(JsonNode::asString)
                            .collect(Collectors.toSet()));
        }
        Map<String, String> others = new TreeMap<>();
        if (!held.isEmpty()) {
            for (JsonNode entry : host.list("neigh show")) {
                if (entry.has("lladdr") && held.containsKey(entry.path("dst").asString())) {
                    others.put(
                            entry.path("dst").asString(), entry.path("lladdr").asString());
                }
            }
        }
        List<String> requests = new ArrayList<>();
        held.forEach((address, device) -> {
            String entry = IpRange.ipv4Address(address) + " dev " + device;
            requests.add("neigh flush to " + entry);
            requests.add("neigh replace " + entry + " use nud none");
        });
        host.delete(requests);
        Set<String> before = answered;
        answered = Set.copyOf(others.keySet());
        others.keySet().retainAll(before);
        return others;
    }
}
