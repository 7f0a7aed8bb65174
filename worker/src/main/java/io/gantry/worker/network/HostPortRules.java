package io.gantry.worker.network;

import io.gantry.common.model.HostPort;
import io.gantry.common.model.HostPortAccess;
import io.gantry.common.model.IpRange;
import io.gantry.common.model.VpcNetwork;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Renders the nftables transaction that restricts host ports. Its chains come before those of Docker and of the host's
 * firewall, and their drop is final. They come after NAT, where a balancer's listener no longer has its public port.
 */
final class HostPortRules {

    private static final List<String> BRIDGES = List.of("docker0", "podman0", "cni-podman0");

    private HostPortRules() {}

    static String table(String agentId) {
        return "gantry_ports_"
                + HexFormat.of().toHexDigits(NetworkNames.hash(agentId)).substring(6);
    }

    static String removal(String table) {
        return "add table inet %1$s\ndelete table inet %1$s\n".formatted(table);
    }

    static String render(String table, Set<HostPort> ports, HostPortAccess access, List<IpRange> ranges) {
        if (ports.isEmpty()) {
            return removal(table);
        }
        Stream<String> elements = Stream.concat(
                ports.stream()
                        .sorted()
                        .map(port -> "%s_ports { %d }"
                                .formatted(port.protocol() == HostPort.Protocol.TCP ? "tcp" : "udp", port.number())),
                access.machines().stream()
                        .flatMap(address -> Stream.ofNullable(IpRange.lenient(address)))
                        .map(address -> "machines%d { %s }"
                                .formatted(
                                        address.isIpv6() ? 6 : 4,
                                        address.toString().replaceFirst("/.*", ""))));
        return declarations(table)
                + statements("element", table, elements)
                + statements("rule", table, rules(access, ranges).stream());
    }

    private static String declarations(String table) {
        return """
            table inet %1$s {
                set tcp_ports { type inet_service; }
                set udp_ports { type inet_service; }
                set machines4 { type ipv4_addr; }
                set machines6 { type ipv6_addr; }
                chain input { type filter hook input priority -10; }
                chain forward { type filter hook forward priority -10; }
                chain known { }
                chain port { }
                chain container { }
            }
            flush table inet %1$s
            flush set inet %1$s tcp_ports
            flush set inet %1$s udp_ports
            flush set inet %1$s machines4
            flush set inet %1$s machines6
            """.formatted(table);
    }

    private static String statements(String kind, String table, Stream<String> texts) {
        return texts.map(text -> "add %s inet %s %s\n".formatted(kind, table, text))
                .collect(Collectors.joining());
    }

    /** No rule accepts established connections, so that one ends which began before its port was known. */
    private static List<String> rules(HostPortAccess access, List<IpRange> ranges) {
        var rules = new ArrayList<>(List.of("input ct direction reply accept", "forward ct direction reply accept"));
        for (String protocol : List.of("tcp", "udp")) {
            rules.add("input %1$s dport @%1$s_ports goto port".formatted(protocol));
            rules.add("forward ct status dnat meta l4proto %1$s ct original proto-dst @%1$s_ports goto port"
                    .formatted(protocol));
        }
        // Before version 28, Docker lets a neighbour route packets to a container's own address.
        BRIDGES.forEach(
                bridge -> rules.add("forward oifname \"%s\" ct status & dnat == 0 goto container".formatted(bridge)));
        Stream.concat(Stream.of("lo", Uplink.DEVICE_PREFIX + '*'), BRIDGES.stream())
                .forEach(device -> rules.add("known iifname \"%s\" accept".formatted(device)));
        rules.addAll(List.of("known ip saddr @machines4 accept", "known ip6 saddr @machines6 accept"));
        ranges.forEach(range -> rules.add("known %s accept".formatted(source(range))));
        rules.addAll(List.of("container jump known", "container drop", "port jump known"));
        access.ingress().stream().flatMap(HostPortRules::ingress).forEach(rules::add);
        rules.add("port drop");
        return rules;
    }

    private static String source(IpRange range) {
        return (range.isIpv6() ? "ip6" : "ip") + " saddr " + range;
    }

    private static Stream<String> ingress(VpcNetwork.Rule rule) {
        IpRange range = rule.cidr() == null ? null : IpRange.block(rule.cidr());
        if (range == null || !List.of(-1, 6, 17).contains(rule.protocol())) {
            return Stream.empty();
        }
        String protocol = rule.protocol() < 0 ? "" : " meta l4proto " + rule.protocol();
        String ports = rule.protocol() < 0 || rule.fromPort() < 0
                ? ""
                : " ct original proto-dst " + rule.fromPort()
                        + (rule.toPort() > rule.fromPort() ? "-" + rule.toPort() : "");
        return Stream.of("port " + source(range) + protocol + ports + " accept");
    }
}
