package io.gantry.control.services.ec2.core;

import io.gantry.common.model.IpRange;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.patch.KeyedList;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.View;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ec2.model.SecurityGroupRule;

/** Derives the desired state of a VPC for workers. */
public final class VpcNetworks {
    private static final List<ResourceType<?>> INPUTS = List.of(
            Ec2State.RULES,
            Ec2State.PEERINGS,
            Ec2State.NETWORK_ACLS,
            Ec2State.VPCS,
            Ec2State.ROUTE_TABLES,
            Ec2State.INTERNET_GATEWAYS,
            Ec2State.NAT_GATEWAYS);

    private VpcNetworks() {}

    /** Whether any VPC may differ between two states of an account and region. */
    public static boolean changed(View before, View after) {
        return after.differsFrom(before, Ec2State.INTERFACES.table()) || inputsChanged(before, after);
    }

    /** Whether more than the interfaces may differ, so that {@link #with} does not suffice. */
    public static boolean configChanged(View before, View after) {
        return inputsChanged(before, after) || after.differsFrom(before, Ec2State.SUBNETS.table());
    }

    /**
     * Whether a VPC has got or lost its VXLAN identifier, which also affects its peers in other accounts and regions.
     */
    public static boolean identifiersChanged(View before, View after) {
        return after.differsFrom(before, Vnis.TABLE);
    }

    private static boolean inputsChanged(View before, View after) {
        return INPUTS.stream().anyMatch(type -> after.differsFrom(before, type.table()));
    }

    /** The interfaces that were added, changed or removed. One that has left its VPC is also listed as it was. */
    public static List<TaskInterface> changedInterfaces(View before, View after) {
        var old = before.get(Ec2State.INTERFACES.table());
        var changed = new ArrayList<TaskInterface>();
        after.get(Ec2State.INTERFACES.table()).forEachChange(old, (id, row) -> {
            Resource<TaskInterface> was = old.get(id);
            if (was != null
                    && (row == null || !row.model().vpcId().equals(was.model().vpcId()))) {
                changed.add(was.model());
            }
            if (row != null) {
                changed.add(row.model());
            }
        });
        return changed;
    }

    /** A result of {@link #of}, with one interface and its groups as they are in a later state. */
    public static VpcNetwork with(View stored, VpcNetwork vpc, String interfaceId) {
        View view = DefaultVpc.include(stored);
        Resource<TaskInterface> row = Ec2State.INTERFACES.find(view, interfaceId);
        VpcNetwork.Interface now =
                row == null || !isOfTask(row.model()) || !row.model().vpcId().equals(vpc.id())
                        ? null
                        : interfaceOf(
                                row.model(),
                                Routing.exitOf(view, vpc.id(), row.model().subnetId()));
        KeyedList<VpcNetwork.Interface> interfaces = KeyedList.from(vpc.interfaces());
        KeyedList<VpcNetwork.Group> groups = KeyedList.from(vpc.groups());
        VpcNetwork.Interface old = interfaces.find(interfaceId);
        for (String id : old == null ? List.<String>of() : old.groups()) {
            if (Ec2State.dependents(view, Ec2State.INTERFACES, Ec2State.GROUPS, id)
                    .noneMatch(each -> isOfTask(each.model()))) {
                groups = groups.without(id);
            }
        }
        for (String id : now == null ? List.<String>of() : now.groups()) {
            if (groups.find(id) == null) {
                groups = groups.with(id, group(view, id));
            }
        }
        return vpc.withInterfaces(interfaces.with(interfaceId, now), groups);
    }

    private static boolean isOfTask(TaskInterface row) {
        return !row.ofNatGateway() && !row.ofMountTarget();
    }

    private static VpcNetwork.Group group(View view, String id) {
        return new VpcNetwork.Group(id, rules(view, id, false), rules(view, id, true));
    }

    /** The desired state of a VPC; it has no ranges if the VPC does not exist. */
    public static VpcNetwork of(View stored, String vpcId) {
        View view = DefaultVpc.include(stored);
        var exits = new HashMap<String, Routing.Exit>();
        List<VpcNetwork.Interface> interfaces = Ec2State.inVpc(view, Ec2State.INTERFACES, vpcId)
                .map(Resource::model)
                .filter(VpcNetworks::isOfTask)
                .map(row -> interfaceOf(
                        row, exits.computeIfAbsent(row.subnetId(), subnet -> Routing.exitOf(view, vpcId, subnet))))
                .toList();
        List<VpcNetwork.Group> groups = interfaces.stream()
                .flatMap(row -> row.groups().stream())
                .distinct()
                .map(id -> group(view, id))
                .toList();
        Resource<VpcConfig> vpc = Ec2State.VPCS.find(view, vpcId);
        return new VpcNetwork(
                        vpcId,
                        Vnis.of(view, vpcId),
                        vpc == null ? List.of() : vpc.model().cidrs(),
                        KeyedList.of(interfaces, VpcNetwork.Interface::id),
                        KeyedList.of(groups, VpcNetwork.Group::id))
                .withPeerings(Routing.peerings(view, vpcId))
                .withAcls(SubnetAcls.of(view, vpcId));
    }

    private static VpcNetwork.Interface interfaceOf(TaskInterface row, Routing.Exit exit) {
        String publicIp = exit == Routing.Exit.INTERNET_GATEWAY ? row.publicIp() : null;
        boolean egress = publicIp != null || exit == Routing.Exit.NAT_GATEWAY;
        return new VpcNetwork.Interface(
                row.id(), row.owner(), row.tunnel(), row.privateIp(), row.subnetCidr(), publicIp, egress, row.groups());
    }

    /** Leaves out rules for IPv6 ranges and prefix lists, which match no traffic of tasks. */
    private static List<VpcNetwork.Rule> rules(View view, String groupId, boolean egress) {
        return Ec2State.rulesOf(view, groupId)
                .map(Resource::model)
                .filter(rule -> rule.isEgress() == egress && rule.cidrIpv6() == null && rule.prefixListId() == null)
                .map(VpcNetworks::ruleOf)
                .toList();
    }

    /** The inbound rules of some groups for IPv6 ranges, which only the clients of load balancers match. */
    public static List<VpcNetwork.Rule> ipv6Ingress(View stored, List<String> groupIds) {
        View view = DefaultVpc.include(stored);
        return groupIds.stream()
                .flatMap(id -> Ec2State.rulesOf(view, id))
                .map(Resource::model)
                .filter(rule -> !rule.isEgress() && rule.cidrIpv6() != null)
                .map(VpcNetworks::ruleOf)
                .toList();
    }

    /** The inbound rules of some groups for IPv4 and IPv6 ranges. */
    public static List<VpcNetwork.Rule> rangeIngress(View stored, List<String> groupIds) {
        View view = DefaultVpc.include(stored);
        return Stream.concat(
                        groupIds.stream().flatMap(id -> rules(view, id, false).stream()),
                        ipv6Ingress(stored, groupIds).stream())
                .filter(rule -> rule.cidr() != null)
                .distinct()
                .toList();
    }

    private static VpcNetwork.Rule ruleOf(SecurityGroupRule rule) {
        int protocol = switch (rule.ipProtocol()) {
            case "icmp" -> 1;
            case "tcp" -> 6;
            case "udp" -> 17;
            case "icmpv6" -> 58;
            default -> Integer.parseInt(rule.ipProtocol());
        };
        String group = rule.referencedGroupInfo() == null
                ? null
                : rule.referencedGroupInfo().groupId();
        return new VpcNetwork.Rule(
                protocol,
                rule.fromPort(),
                rule.toPort(),
                rule.cidrIpv4() == null ? rule.cidrIpv6() : rule.cidrIpv4(),
                group);
    }

    /** Whether the routes and security groups of a task's interface let it connect to a port outside its VPC. */
    public static boolean canConnect(View stored, String interfaceId, IpRange address, int port) {
        View view = DefaultVpc.include(stored);
        Resource<TaskInterface> row = Ec2State.INTERFACES.find(view, interfaceId);
        Resource<VpcConfig> vpc =
                row == null ? null : Ec2State.VPCS.find(view, row.model().vpcId());
        if (row == null || vpc == null) {
            return false;
        }
        TaskInterface eni = row.model();
        return interfaceOf(eni, Routing.exitOf(view, eni.vpcId(), eni.subnetId()))
                        .egress()
                && vpc.model().cidrs().stream()
                        .noneMatch(cidr -> IpRange.parse(cidr).contains(address))
                && eni.groups().stream()
                        .flatMap(id -> rules(view, id, true).stream())
                        .filter(rule -> rule.cidr() != null
                                && IpRange.parse(rule.cidr()).contains(address))
                        .anyMatch(rule -> rule.protocol() == -1
                                || (rule.protocol() == 6 && rule.fromPort() <= port && port <= rule.toPort()));
    }
}
