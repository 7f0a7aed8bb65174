package io.gantry.control.services.ec2.core;

import io.gantry.common.model.VpcNetwork;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.View;
import java.util.HashMap;
import java.util.List;
import software.amazon.awssdk.services.ec2.model.SecurityGroupRule;

/** Derives the desired state of a VPC for workers. */
final class VpcNetworks {
    private static final List<ResourceType<?>> INPUTS = List.of(
            Ec2State.INTERFACES,
            Ec2State.RULES,
            Ec2State.PEERINGS,
            Ec2State.VPCS,
            Ec2State.ROUTE_TABLES,
            Ec2State.INTERNET_GATEWAYS,
            Ec2State.NAT_GATEWAYS);

    private VpcNetworks() {}

    @SuppressWarnings("ReferenceEquality") // An unchanged table is the same object.
    static boolean changed(View before, View after) {
        for (ResourceType<?> type : INPUTS) {
            if (before.get(type.table()) != after.get(type.table())) {
                return true;
            }
        }
        return false;
    }

    static VpcNetwork of(View view, String vpcId) {
        var exits = new HashMap<String, Routing.Exit>();
        List<VpcNetwork.Interface> interfaces = Ec2State.inVpc(view, Ec2State.INTERFACES, vpcId)
                .map(Resource::model)
                .filter(row -> !row.ofNatGateway() && !row.ofMountTarget())
                .map(row -> interfaceOf(
                        row, exits.computeIfAbsent(row.subnetId(), subnet -> Routing.exitOf(view, vpcId, subnet))))
                .toList();
        List<VpcNetwork.Group> groups = interfaces.stream()
                .flatMap(row -> row.groups().stream())
                .distinct()
                .sorted()
                .map(id -> new VpcNetwork.Group(id, rules(view, id, false), rules(view, id, true)))
                .toList();
        Resource<VpcConfig> vpc = Ec2State.VPCS.find(view, vpcId);
        return new VpcNetwork(
                        vpcId,
                        Vnis.of(view, vpcId),
                        vpc == null ? List.of() : vpc.model().cidrs(),
                        interfaces,
                        groups)
                .withPeerings(Routing.peerings(view, vpcId));
    }

    private static VpcNetwork.Interface interfaceOf(TaskInterface row, Routing.Exit exit) {
        String publicIp = exit == Routing.Exit.INTERNET_GATEWAY ? row.publicIp() : null;
        boolean egress = publicIp != null || exit == Routing.Exit.NAT_GATEWAY;
        return new VpcNetwork.Interface(
                row.id(), row.owner(), row.tunnel(), row.privateIp(), row.subnetCidr(), publicIp, egress, row.groups());
    }

    /** Leaves out rules for IPv6 ranges and prefix lists, which match no traffic. */
    private static List<VpcNetwork.Rule> rules(View view, String groupId, boolean egress) {
        return Ec2State.rulesOf(view, groupId)
                .map(Resource::model)
                .filter(rule -> rule.isEgress() == egress && rule.cidrIpv6() == null && rule.prefixListId() == null)
                .map(VpcNetworks::ruleOf)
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
        return new VpcNetwork.Rule(protocol, rule.fromPort(), rule.toPort(), rule.cidrIpv4(), group);
    }
}
