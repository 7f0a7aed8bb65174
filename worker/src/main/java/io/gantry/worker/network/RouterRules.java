package io.gantry.worker.network;

import io.gantry.common.model.IpRange;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.model.VpcNetwork.Group;
import io.gantry.common.model.VpcNetwork.Interface;
import io.gantry.common.model.VpcNetwork.Rule;
import io.gantry.worker.runtime.TaskNetworks;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Renders the nftables transaction of one router: security groups, NAT and source validation. It flushes and refills
 * the table, because deleting and recreating it drops packets. Sets and chains are numbered, so that ids stay out of
 * the script and unused ones do not accumulate. The addresses of groups are in the {@link MemberSets}.
 */
final class RouterRules {
    private static final int ICMP = 1;
    private static final int TCP = 6;
    private static final int UDP = 17;

    /** Keeps jumbo frames inside the VPC, without relying on path MTU discovery. */
    private static final int MAX_OUTSIDE_SEGMENT_BYTES = 1_410;

    private static final String DECLARATIONS = """
            table ip vpc {
              map from_task { type ipv4_addr : verdict; }
              map to_task { type ipv4_addr : verdict; }
              map public { type ipv4_addr : ipv4_addr; }
              set routed { type ipv4_addr; }
              set cidrs { type ipv4_addr; flags interval; }
            }
            flush table ip vpc
            flush map ip vpc from_task
            flush map ip vpc to_task
            flush map ip vpc public
            flush set ip vpc routed
            flush set ip vpc cidrs
            """;

    private final StringBuilder script = new StringBuilder(DECLARATIONS);
    private final Map<String, Group> groups = new HashMap<>();
    private final MemberSets members;
    private final Map<String, String> groupChains = new HashMap<>();

    private RouterRules(LocalVpc view, MemberSets members) {
        this.members = members;
        view.vpc().groups().forEach(group -> groups.put(group.id(), group));
    }

    static String render(LocalVpc view, Uplink uplink, int mtu, MemberSets members) {
        var rules = new RouterRules(view, members);
        rules.script.append(baseChains(view, uplink));
        view.vpc()
                .cidrs()
                .forEach(cidr -> rules.element("cidrs", IpRange.ipv4(cidr).toString()));
        view.publicAddresses().forEach((from, to) -> rules.element("public", from + " : " + to));
        Map<List<String>, String> combinations = new LinkedHashMap<>();
        for (Interface eni : view.local()) {
            String address = IpRange.ipv4Address(eni.privateIp());
            String unused = "c" + combinations.size();
            String chain = combinations.computeIfAbsent(eni.groups(), ids -> rules.combination(unused, ids));
            rules.element("to_task", address + " : jump " + chain + "_in");
            rules.element("from_task", address + " : jump " + chain + "_out");
            if (eni.egress()) {
                rules.element("routed", address);
            }
        }
        rules.balancers(view);
        rules.acls(view);
        for (String direction : List.of("iifname", "oifname")) {
            rules.script.append(
                    "insert rule ip vpc egress %s \"up0\" tcp flags & syn == syn tcp option maxseg size set %d\n"
                            .formatted(direction, MAX_OUTSIDE_SEGMENT_BYTES));
        }
        if (!view.peered().isEmpty()) {
            rules.peerings(view);
        }
        if (view.usesWireGuard()) {
            rules.encryption(view, mtu);
        }
        return rules.script.toString();
    }

    /** Network ACLs are stateless, and apply neither inside a subnet nor to DNS and task metadata. */
    private void acls(LocalVpc view) {
        if (view.vpc().acls().isEmpty()) {
            return;
        }
        add("chain", "acls { type filter hook forward priority -1; }");
        for (String service : List.of(TaskNetworks.ENDPOINT_ADDRESS, view.resolver(), "169.254.169.253")) {
            add("rule", "acls ct status dnat ct original ip daddr " + service + " accept");
        }
        for (VpcNetwork.SubnetAcl acl : view.vpc().acls()) {
            IpRange subnet = IpRange.ipv4(acl.subnetCidr());
            if (!acl.allowsInbound()) {
                add("rule", "acls ip daddr %1$s ip saddr != %1$s drop".formatted(subnet));
            }
            if (!acl.allowsOutbound()) {
                add("rule", "acls ip saddr %1$s ip daddr != %1$s drop".formatted(subnet));
            }
        }
    }

    /** Each packet to a peer needs a route, also a reply. Nothing passes from a peer to a third network. */
    private void peerings(LocalVpc view) {
        add("chain", "to_peer");
        for (VpcNetwork peer : view.peered()) {
            for (String cidr : peer.cidrs()) {
                IpRange range = IpRange.ipv4(cidr);
                script.append("insert rule ip vpc egress iifname \"t*\" ip daddr %s jump to_peer\n".formatted(range));
                view.vpc().peerings().stream()
                        .filter(each -> each.vpcId().equals(peer.id()))
                        .flatMap(each -> each.routes().stream())
                        .forEach(route -> allowPeerRoute(route, range));
            }
        }
        add("rule", "to_peer drop");
        add("rule", "egress iifname \"p*\" ip daddr @cidrs accept");
        add("rule", "egress iifname \"vx*\" oifname \"p*\" ip saddr @cidrs accept");
    }

    private void allowPeerRoute(VpcNetwork.PeerRoute route, IpRange peerRange) {
        IpRange destination = IpRange.ipv4(route.destinationCidr());
        if (peerRange.overlaps(destination)) {
            IpRange source = IpRange.ipv4(route.subnetCidr());
            IpRange allowed = peerRange.contains(destination) ? destination : peerRange;
            add("rule", "to_peer ip saddr %s ip daddr %s return".formatted(source, allowed));
        }
    }

    /**
     * The source check accepts an interface only from the tunnel that it is routed through, which rejects plain packets
     * of an encrypting peer. A peer that is switching may use both.
     */
    private void encryption(LocalVpc view, int mtu) {
        List<String> switching = view.remoteHosts()
                .filter(host -> view.stage(host).acceptsBoth())
                .flatMap(view::on)
                .map(eni -> IpRange.ipv4Address(eni.privateIp()))
                .toList();
        if (!switching.isEmpty()) {
            script.append("insert rule ip vpc source iifname \"vx*\" ip saddr { %s } accept\n"
                    .formatted(String.join(", ", switching)));
        }
        script.append("insert rule ip vpc egress oifname \"vx1\" tcp flags & syn == syn tcp option maxseg size set %d\n"
                .formatted(WireGuardRules.maxSegmentBytes(mtu)));
    }

    /**
     * Sends connections for a balancer to its balancer node on this worker, or else to any. They keep the task's
     * address, so the groups of both sides apply as between tasks.
     */
    private void balancers(LocalVpc view) {
        add("chain", "to_balancer");
        add("rule", "to_balancer ip saddr vmap @from_task");
        for (VpcNetwork.Balancer balancer : view.vpc().balancers()) {
            String address = IpRange.ipv4Address(balancer.address());
            List<String> nodes =
                    addresses(List.of(view.index()), balancer, view.tunnel().toString()::equals);
            if (nodes.isEmpty()) {
                nodes = addresses(view.reachable(), balancer, tunnel -> !tunnel.isEmpty());
            }
            script.append("insert rule ip vpc egress iifname \"t*\" ct state new ct original ip daddr %s %s\n"
                    .formatted(address, nodes.isEmpty() ? "drop" : "goto to_balancer"));
            for (int i = 0; i < nodes.size(); i++) {
                add(
                        "rule",
                        "destination iifname \"t*\" ip daddr %s numgen inc mod %d 0 dnat ip to %s"
                                .formatted(address, nodes.size() - i, nodes.get(i)));
                if (balancer.open()) {
                    add("rule", "ingress ip daddr " + nodes.get(i) + " accept");
                }
            }
        }
    }

    private static List<String> addresses(
            List<IndexedVpc> vpcs, VpcNetwork.Balancer balancer, Predicate<String> tunnels) {
        return vpcs.stream()
                .flatMap(vpc -> balancer.nodes().stream()
                        .flatMap(node -> Stream.ofNullable(vpc.byOwner().find(node))))
                .filter(eni -> tunnels.test(eni.tunnel()))
                .map(eni -> IpRange.ipv4Address(eni.privateIp()))
                .toList();
    }

    /** Adds the chains shared by the interfaces with these groups. An unknown group allows nothing. */
    private String combination(String chain, List<String> ids) {
        addChains(chain);
        for (String id : ids) {
            Group group = groups.get(id);
            if (group != null) {
                String target = groupChain(group);
                add("rule", chain + "_in jump " + target + "_in");
                add("rule", chain + "_out jump " + target + "_out");
            }
        }
        return chain;
    }

    /**
     * Egress and ingress are two base chains, so that a packet must pass both. No rule relies on those of the host,
     * which a firewall may flush: the host's loopback is closed here too, and the metadata endpoint is addressed at a
     * TCP port where the host has no server.
     *
     * <p>No rule has an anonymous map: a packet that is in it during a reload finds it empty.
     */
    private static String baseChains(LocalVpc view, Uplink uplink) {
        return """
            table ip vpc {
              chain source {
                type filter hook prerouting priority raw
                fib saddr . iif oif missing drop
                iifname "up0" ip saddr @cidrs drop
              }
              chain destination {
                type nat hook prerouting priority dstnat
                iifname "up0" dnat ip to ip daddr map @public
                iifname "t*" ip daddr %1$s tcp dport 80 dnat ip to %3$s:%4$d
                iifname "t*" ip daddr { %2$s, 169.254.169.253 } meta l4proto { tcp, udp } th dport 53 dnat ip to %3$s
              }
              chain input {
                type filter hook input priority 0; policy drop
                iifname "t*" ct status dnat meta l4proto { tcp, udp } th dport 53 accept
              }
              chain egress {
                type filter hook forward priority 0; policy drop
                ct state established,related accept
                ct state invalid drop
                oifname "up0" ip daddr 127.0.0.0/16 drop
                ct status dnat accept
                iifname "vx*" oifname "t*" accept
                oifname "up0" ip daddr @cidrs drop
                oifname "up0" ip daddr 169.254.0.0/16 drop
                oifname "up0" ip saddr != @routed drop
                iifname "t*" ip saddr vmap @from_task
              }
              chain ingress {
                type filter hook forward priority 1; policy drop
                ct state established,related accept
                oifname != "t*" accept
                ip daddr vmap @to_task
              }
              chain outbound { type nat hook postrouting priority srcnat; oifname "up0" masquerade; }
            }
            """.formatted(
                        TaskNetworks.ENDPOINT_ADDRESS,
                        view.resolver(),
                        uplink.hostAddress(),
                        view.tunnel().port());
    }

    private String groupChain(Group group) {
        String known = groupChains.get(group.id());
        if (known != null) {
            return known;
        }
        String chain = "g" + groupChains.size();
        groupChains.put(group.id(), chain);
        addChains(chain);
        group.ingress().forEach(rule -> allow(chain + "_in ip saddr ", rule));
        group.egress().forEach(rule -> allow(chain + "_out ip daddr ", rule));
        return chain;
    }

    /** Tasks have no IPv6 addresses, so a rule for an IPv6 range matches nothing. */
    private void allow(String prefix, Rule rule) {
        if (rule.group() != null) {
            add("rule", prefix + '@' + members.nameOf(rule.group()) + traffic(rule) + " accept");
        } else if (rule.cidr() != null && !rule.cidr().contains(":")) {
            add("rule", prefix + IpRange.ipv4(rule.cidr()) + traffic(rule) + " accept");
        }
    }

    private static String traffic(Rule rule) {
        String protocol = rule.protocol() < 0 ? "" : " ip protocol " + rule.protocol();
        if (rule.fromPort() < 0) {
            return protocol;
        }
        return switch (rule.protocol()) {
            case TCP, UDP ->
                protocol
                        + " th dport "
                        + rule.fromPort()
                        + (rule.toPort() > rule.fromPort() ? "-" + rule.toPort() : "");
            case ICMP -> " icmp type " + rule.fromPort() + (rule.toPort() < 0 ? "" : " icmp code " + rule.toPort());
            default -> protocol;
        };
    }

    private void addChains(String name) {
        add("chain", name + "_in");
        add("chain", name + "_out");
    }

    private void element(String set, String elements) {
        add("element", set + " { " + elements + " }");
    }

    private void add(String kind, String text) {
        script.append("add ").append(kind).append(" ip vpc ").append(text).append('\n');
    }
}
