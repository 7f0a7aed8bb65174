package io.gantry.common.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The desired state of one VPC on a worker that runs tasks in it.
 *
 * @param vni the VXLAN identifier, unique in the installation
 * @param cidrs the VPC's address ranges; the first is the primary one
 * @param interfaces those of all tasks in the VPC, on any worker
 * @param groups the security groups of those interfaces
 */
public record VpcNetwork(
        String id, int vni, List<String> cidrs, List<Interface> interfaces, List<Group> groups) {
    /** The attribute with a worker's VXLAN endpoint, {@code address:port}. */
    public static final String TUNNEL_ATTRIBUTE = "gantry.network.tunnel";

    /** The attribute with the CIDR from which a worker's tasks get public addresses. */
    public static final String PUBLIC_RANGE_ATTRIBUTE = "gantry.network.public-range";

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
