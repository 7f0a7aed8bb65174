package io.gantry.worker.network;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Renders the XFRM policies that guard the tunnel port. They repeat part of {@link HostRules}, but outlast a flush of
 * the packet filter and a restart of the network.
 */
final class TunnelPolicies {
    static final String LIST = "xfrm policy list";

    /** The lowest number wins, so the host's own IPsec policies keep their effect. */
    private static final long FIRST_PRIORITY = 4_000_000_000L;

    private static final String ANY = "0.0.0.0/0";
    private static final Pattern LISTED =
            Pattern.compile("(src \\S+ dst \\S+ proto udp dport [0-9]+)\\s+dir (in|fwd) .*?priority ([0-9]+)");

    private final long priority;

    /** Action and priority by selector. */
    private final Map<String, String> desired = new TreeMap<>();

    /** No policies. The priority, which derives from the port, marks those of one worker. */
    TunnelPolicies(int port) {
        priority = FIRST_PRIORITY + 2L * port;
    }

    /**
     * The policies of a worker with routers.
     *
     * @param senders the addresses from which the port accepts packets
     */
    TunnelPolicies(int port, Collection<String> senders, Collection<Tunnel> peers) {
        this(port);
        for (Tunnel peer : peers) {
            desired.put(selector(ANY, peer.address() + "/32", peer.port(), "fwd"), "block priority " + priority);
        }
        for (String sender : senders) {
            desired.put(selector(sender + "/32", ANY, port, "in"), "allow priority " + priority);
        }
        desired.put(selector(ANY, ANY, port, "in"), "block priority " + (priority + 1));
    }

    private static String selector(String source, String destination, int port, String direction) {
        return "src %s dst %s proto udp dport %d dir %s".formatted(source, destination, port, direction);
    }

    /** The batch of {@code ip} that leads from the output of {@link #LIST} to these policies. */
    List<String> changesFrom(String listing) {
        Map<String, Long> actual = new HashMap<>();
        for (Matcher row = LISTED.matcher(listing); row.find(); ) {
            actual.put(row.group(1) + " dir " + row.group(2), Long.parseLong(row.group(3)));
        }
        List<String> commands = new ArrayList<>();
        desired.forEach((selector, action) -> {
            if (!actual.containsKey(selector)) {
                commands.add(
                        action.startsWith("allow") ? 0 : commands.size(),
                        "xfrm policy update " + selector + " action " + action);
            }
        });
        actual.forEach((selector, found) -> {
            if ((found == priority || found == priority + 1) && !desired.containsKey(selector)) {
                commands.add("xfrm policy delete " + selector);
            }
        });
        return commands;
    }
}
