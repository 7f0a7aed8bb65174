package io.gantry.common.model;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The desired state of one VPC on a worker that runs tasks in it.
 *
 * @param vni the VXLAN identifier, unique in the installation
 * @param cidrs the VPC's address ranges; the first is the primary one
 * @param interfaces those of all tasks in the VPC, on any worker
 * @param groups the security groups of those interfaces
 * @param balancers the load balancers that tasks do not reach through the host
 * @param encryption null if the installation has never encrypted traffic
 * @param foreign whether it belongs to another account than the worker
 */
public record VpcNetwork(
        String id,
        int vni,
        List<String> cidrs,
        List<Interface> interfaces,
        List<Group> groups,
        List<Balancer> balancers,
        @Nullable Encryption encryption,
        boolean foreign,
        List<Peering> peerings,
        List<SubnetAcl> acls) {

    public VpcNetwork {
        acls = Objects.requireNonNullElse(acls, List.of());
    }

    public VpcNetwork(String id, int vni, List<String> cidrs, List<Interface> interfaces, List<Group> groups) {
        this(id, vni, cidrs, interfaces, groups, List.of(), null, false, List.of(), List.of());
    }

    public VpcNetwork(
            String id,
            int vni,
            List<String> cidrs,
            List<Interface> interfaces,
            List<Group> groups,
            List<Balancer> balancers) {
        this(id, vni, cidrs, interfaces, groups, balancers, null, false, List.of(), List.of());
    }

    public VpcNetwork withBalancers(List<Balancer> changed) {
        return new VpcNetwork(id, vni, cidrs, interfaces, groups, changed, encryption, foreign, peerings, acls);
    }

    public VpcNetwork withInterfaces(List<Interface> changed, List<Group> theirGroups) {
        return new VpcNetwork(id, vni, cidrs, changed, theirGroups, balancers, encryption, foreign, peerings, acls);
    }

    public VpcNetwork withEncryption(List<Interface> changed, Encryption added) {
        return new VpcNetwork(id, vni, cidrs, changed, groups, balancers, added, foreign, peerings, acls);
    }

    public VpcNetwork withForeign(boolean changed) {
        return new VpcNetwork(id, vni, cidrs, interfaces, groups, balancers, encryption, changed, peerings, acls);
    }

    public VpcNetwork withPeerings(List<Peering> changed) {
        return new VpcNetwork(id, vni, cidrs, interfaces, groups, balancers, encryption, foreign, changed, acls);
    }

    public VpcNetwork withAcls(List<SubnetAcl> changed) {
        return new VpcNetwork(id, vni, cidrs, interfaces, groups, balancers, encryption, foreign, peerings, changed);
    }

    /** A subnet whose network ACL denies all traffic in at least one direction. */
    public record SubnetAcl(String subnetCidr, boolean allowsInbound, boolean allowsOutbound) {}

    /** A connection to another VPC. A worker with tasks in either gets the state of both. */
    public record Peering(String vpcId, List<PeerRoute> routes) {}

    /** Lets a subnet send to a range of the peer. */
    public record PeerRoute(String subnetCidr, String destinationCidr) {}

    /**
     * How workers protect the traffic between them.
     *
     * @param enabled false also while workers return to plain traffic, for which they need the keys
     * @param keys by interface id, the {@link #KEY_ATTRIBUTE} of its worker, if that has one
     */
    public record Encryption(boolean enabled, Map<String, String> keys) {}

    /**
     * Where connections to the address of a load balancer go.
     *
     * @param nodes the owners of the interfaces that accept them; none if tasks cannot reach it
     * @param open whether it has no security groups, and so admits all clients
     */
    public record Balancer(String address, List<String> nodes, boolean open) {}

    /** The attribute with a worker's VXLAN endpoint, {@code address:port}. */
    public static final String TUNNEL_ATTRIBUTE = "gantry.network.tunnel";

    /** The attribute with a worker's public WireGuard key, in hexadecimal. */
    public static final String KEY_ATTRIBUTE = "gantry.network.wireguard-key";

    /** The attribute with the address of a worker that has no tunnel. */
    public static final String ADDRESS_ATTRIBUTE = "gantry.network.address";

    /** The attribute with the CIDR from which a worker's tasks get public addresses. */
    public static final String PUBLIC_RANGE_ATTRIBUTE = "gantry.network.public-range";

    /** The attribute that names what keeps a worker from enforcing security groups, unless it may do without. */
    public static final String LACKS_ATTRIBUTE = "gantry.lacks.security-groups";

    /** The attribute with {@code enforced} or {@code emulated}; absent without awsvpc. */
    public static final String MODE_ATTRIBUTE = "gantry.network.mode";

    /**
     * The network interface of a task.
     *
     * @param task the task's id
     * @param tunnel the VXLAN endpoint of the task's worker; empty if it has none
     * @param egress whether the task may reach addresses outside the VPC
     */
    public record Interface(
            String id,
            String task,
            String tunnel,
            String privateIp,
            String subnetCidr,
            @Nullable String publicIp,
            boolean egress,
            List<String> groups) {}

    /** A security group. */
    public record Group(String id, List<Rule> ingress, List<Rule> egress) {}

    /**
     * Allows traffic from or to either a CIDR or the members of a group.
     *
     * @param protocol the IP protocol number, or -1 for all
     * @param fromPort the first port or the ICMP type; -1 for all
     * @param toPort the last port or the ICMP code; -1 for all
     */
    public record Rule(
            int protocol,
            int fromPort,
            int toPort,
            @Nullable String cidr,
            @Nullable String group) {}
}
