package io.gantry.worker.network;

import io.gantry.common.model.IpRange;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.traffic.BalancerConfig;
import io.gantry.common.traffic.BalancerNode;
import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The host's side of balancers. A listener binds a high port, to which the packet filter forwards its own port, so that
 * it does not conflict with a server on all addresses of the machine.
 */
public final class BalancerFronts {
    /** The standby balancer node listens before it has the address. */
    static final String NONLOCAL_BIND = "ipv4/ip_nonlocal_bind";

    /** Above Linux's default range of ephemeral ports. */
    public static final int FIRST_LOCAL_PORT = 61_000;

    public static final int LOCAL_PORTS = 4_500;

    private BalancerFronts() {}

    /** The local port of each listener port. All balancer nodes compute the same. */
    public static Map<Integer, Integer> localPorts(BalancerConfig config) {
        return localPorts(
                config.listeners().stream().map(BalancerConfig.Listener::port).toList(), Map.of());
    }

    /**
     * The same for the ports of one address. Beyond {@link #LOCAL_PORTS}, the highest get none.
     *
     * @param previous the last result, whose ports stay, because connection tracking keeps sending flows to them
     */
    public static Map<Integer, Integer> localPorts(Collection<Integer> listenerPorts, Map<Integer, Integer> previous) {
        var ports = new TreeMap<>(previous);
        ports.keySet().retainAll(Set.copyOf(listenerPorts));
        var used = new HashSet<Integer>();
        ports.values().forEach(local -> used.add(local - FIRST_LOCAL_PORT));
        for (int port : listenerPorts.stream()
                .sorted()
                .distinct()
                .filter(each -> !ports.containsKey(each))
                .limit((long) LOCAL_PORTS - used.size())
                .toList()) {
            int slot = port;
            while (!used.add(slot % LOCAL_PORTS)) {
                slot++;
            }
            ports.put(port, FIRST_LOCAL_PORT + slot % LOCAL_PORTS);
        }
        return ports;
    }

    /**
     * A second port for each listener port, in the range that a host's firewall admits.
     *
     * @param previous the last result, whose ports stay unless they have become local ports
     * @param start where in the range the search begins
     */
    public static Map<Integer, Integer> sparePorts(
            Map<Integer, Integer> localPorts, Map<Integer, Integer> previous, int start, IntPredicate isFree) {
        var spare = new TreeMap<>(previous);
        spare.keySet().retainAll(localPorts.keySet());
        spare.values().removeAll(localPorts.values());
        for (int listener : localPorts.keySet()) {
            if (!spare.containsKey(listener)) {
                int free = IntStream.range(0, LOCAL_PORTS)
                        .map(slot -> FIRST_LOCAL_PORT + Math.floorMod((long) start + slot, LOCAL_PORTS))
                        .filter(port -> !localPorts.containsValue(port) && !spare.containsValue(port))
                        .filter(isFree)
                        .findFirst()
                        .orElseThrow(() -> new IllegalStateException("no free port from " + FIRST_LOCAL_PORT));
                spare.put(listener, free);
            }
        }
        return spare;
    }

    /**
     * Whether security group rules admit a client. These clients are outside the VPC, so a rule that names a group
     * admits none.
     */
    public static boolean allows(List<VpcNetwork.Rule> rules, int protocol, String client, int port) {
        for (VpcNetwork.Rule rule : rules) {
            boolean traffic = rule.protocol() < 0
                    || (rule.protocol() == protocol
                            && (rule.fromPort() < 0 || (rule.fromPort() <= port && port <= rule.toPort())));
            if (traffic && rule.cidr() != null && contains(rule.cidr(), client)) {
                return true;
            }
        }
        return false;
    }

    static boolean contains(String cidr, String address) {
        IpRange range = IpRange.lenient(cidr);
        return range != null && range.contains(IpRange.lenient(address.replaceFirst("%.*", "")));
    }

    public static boolean isLoopback(String address) {
        return address.startsWith("127.") || address.equals("::1");
    }

    /** The command that runs keepalived until the calling thread ends. */
    public static List<String> keepalived() throws IOException {
        return List.of(Shell.require("setpriv"), "--pdeathsig=TERM", Shell.require("keepalived"));
    }

    /** The device of the directly connected network that has an address; null on the loopback. */
    static @Nullable String device(Shell host, String address) throws IOException {
        if (address.isEmpty() || isLoopback(address)) {
            return null;
        }
        for (JsonNode route : host.list("route show scope link match " + IpRange.ipv4Address(address))) {
            if (!route.path("dst").asString().equals("default")) {
                host.enable(NONLOCAL_BIND);
                return route.path("dev").asString();
            }
        }
        throw new IOException(address + " is not in a network that this machine is directly connected to");
    }

    /** The input of {@code nft -f}; its priority is ahead of Docker's published ports. */
    static String nftables(NetworkNames names, List<BalancerNode> nodes) {
        String table = names.balancerTable();
        if (nodes.isEmpty()) {
            return "add table ip %1$s\ndelete table ip %1$s\n".formatted(table);
        }
        var script = new StringBuilder("""
                        add table ip %1$s
                        flush table ip %1$s
                        table ip %1$s {
                            chain listeners { }
                            chain remote { type nat hook prerouting priority -110; }
                            chain own { type nat hook output priority -110; }
                        }
                        add rule ip %1$s remote jump listeners
                        add rule ip %1$s own jump listeners
                        """.formatted(table));
        for (BalancerNode node : nodes) {
            localPorts(node.config())
                    .forEach((port, local) -> script.append(
                            "add rule ip %1$s listeners ip daddr %2$s meta l4proto { tcp, udp } th dport %3$d dnat ip to %2$s:%4$d\n"
                                    .formatted(table, IpRange.ipv4Address(node.address()), port, local)));
        }
        return script.toString();
    }
}
