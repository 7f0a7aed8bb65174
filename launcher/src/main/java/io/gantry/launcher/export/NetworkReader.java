package io.gantry.launcher.export;

import io.gantry.launcher.export.Expression.Attribute;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.Address;
import software.amazon.awssdk.services.ec2.model.Filter;
import software.amazon.awssdk.services.ec2.model.InternetGateway;
import software.amazon.awssdk.services.ec2.model.NatGateway;
import software.amazon.awssdk.services.ec2.model.NatGatewayAddress;
import software.amazon.awssdk.services.ec2.model.Route;
import software.amazon.awssdk.services.ec2.model.RouteTable;
import software.amazon.awssdk.services.ec2.model.RouteTableAssociation;
import software.amazon.awssdk.services.ec2.model.SecurityGroup;
import software.amazon.awssdk.services.ec2.model.SecurityGroupRule;
import software.amazon.awssdk.services.ec2.model.Subnet;
import software.amazon.awssdk.services.ec2.model.Vpc;
import software.amazon.awssdk.services.ec2.model.VpcAttributeName;

/**
 * Reads a VPC with its subnets, gateways and routes, and the security groups that are asked for. The default VPC exists
 * in every region, so it and its subnets are inputs.
 */
final class NetworkReader {
    private final Ec2Client ec2;
    private final Graph graph;
    private final Set<String> vpcs = new LinkedHashSet<>();
    private final Map<String, Expression> groups = new HashMap<>();
    private final List<Resource> attachments = new ArrayList<>();

    NetworkReader(Clients clients, Graph graph) {
        this.ec2 = clients.of(Ec2Client.builder());
        this.graph = graph;
    }

    Expression vpc(String id) {
        if (vpcs.add(id)) {
            ec2.describeVpcs(r -> r.filters(filter("vpc-id", id))).vpcs().stream()
                    .filter(vpc -> !vpc.isDefault())
                    .forEach(this::read);
        }
        return graph.reference(Kind.VPC, id, Attribute.ID);
    }

    Expression subnet(String id) {
        if (graph.find(Kind.SUBNET, id) == null) {
            ec2.describeSubnets(r -> r.filters(filter("subnet-id", id)))
                    .subnets()
                    .forEach(subnet -> vpc(subnet.vpcId()));
        }
        return graph.reference(Kind.SUBNET, id, Attribute.ID);
    }

    /** The attachments of internet gateways that were read. */
    List<Resource> attachments() {
        return List.copyOf(attachments);
    }

    Expression address(String id) {
        if (graph.find(Kind.ADDRESS, id) == null) {
            for (Address address :
                    ec2.describeAddresses(r -> r.allocationIds(id)).addresses()) {
                graph.add(
                        Kind.ADDRESS,
                        "",
                        id,
                        Struct.EMPTY.with("Domain", "vpc").with("Tags", graph.tags(address.tags())));
            }
        }
        return graph.reference(Kind.ADDRESS, id, Attribute.ALLOCATION_ID);
    }

    private void read(Vpc vpc) {
        String id = vpc.vpcId();
        Filter inVpc = filter("vpc-id", id);
        Resource resource = graph.add(
                Kind.VPC,
                "",
                id,
                Struct.of(vpc)
                        .only("CidrBlock", "InstanceTenancy")
                        .withoutDefault("InstanceTenancy", "default")
                        .with("EnableDnsSupport", hasDnsSupport(id))
                        .with("EnableDnsHostnames", hasDnsHostnames(id))
                        .with("Tags", graph.tags(vpc.tags())));
        if (vpc.cidrBlockAssociationSet().size() > 1
                || !vpc.ipv6CidrBlockAssociationSet().isEmpty()) {
            graph.omit("the secondary and IPv6 address ranges of " + id);
        }
        var subnets = new LinkedHashSet<String>();
        for (Subnet subnet : ec2.describeSubnetsPaginator(r -> r.filters(inVpc)).subnets()) {
            subnets.add(subnet.subnetId());
            graph.add(
                    Kind.SUBNET,
                    subnet.availabilityZone(),
                    subnet.subnetId(),
                    Struct.of(subnet)
                            .only("VpcId", "CidrBlock", "AvailabilityZone", "MapPublicIpOnLaunch")
                            .link("VpcId", this::vpc)
                            .with("Tags", graph.tags(subnet.tags())));
        }
        readGateways(id, resource);
        List<RouteTable> tables = ec2.describeRouteTablesPaginator(r -> r.filters(inVpc)).routeTables().stream()
                .toList();
        tables.forEach(table -> table.associations().forEach(each -> subnets.remove(each.subnetId())));
        tables.forEach(table -> read(table, resource, subnets));
        ec2.describeVpcEndpoints(r -> r.filters(inVpc))
                .vpcEndpoints()
                .forEach(endpoint -> graph.omit("VPC endpoint " + endpoint.vpcEndpointId()));
        ec2.describeNetworkAcls(r -> r.filters(inVpc)).networkAcls().stream()
                .filter(acl -> !acl.isDefault())
                .forEach(acl -> graph.omit("network ACL " + acl.networkAclId()));
    }

    private Boolean hasDnsSupport(String id) {
        return ec2.describeVpcAttribute(r -> r.vpcId(id).attribute(VpcAttributeName.ENABLE_DNS_SUPPORT))
                .enableDnsSupport()
                .value();
    }

    private Boolean hasDnsHostnames(String id) {
        return ec2.describeVpcAttribute(r -> r.vpcId(id).attribute(VpcAttributeName.ENABLE_DNS_HOSTNAMES))
                .enableDnsHostnames()
                .value();
    }

    private void readGateways(String id, Resource vpc) {
        Struct member = Struct.EMPTY.with("VpcId", vpc.reference(Attribute.ID));
        for (InternetGateway gateway : ec2.describeInternetGateways(r -> r.filters(filter("attachment.vpc-id", id)))
                .internetGateways()) {
            Resource added = graph.add(
                    Kind.INTERNET_GATEWAY,
                    "",
                    gateway.internetGatewayId(),
                    Struct.EMPTY.with("Tags", graph.tags(gateway.tags())));
            attachments.add(graph.add(
                    Kind.GATEWAY_ATTACHMENT,
                    "",
                    added.id() + ':' + id,
                    member.with("InternetGatewayId", added.reference(Attribute.ID))));
        }
        for (NatGateway gateway : ec2.describeNatGatewaysPaginator(
                        r -> r.filter(filter("vpc-id", id), filter("state", "pending", "available")))
                .natGateways()) {
            graph.add(
                    Kind.NAT_GATEWAY,
                    "",
                    gateway.natGatewayId(),
                    Struct.of(gateway)
                            .only("SubnetId", "ConnectivityType")
                            .link("SubnetId", this::subnet)
                            .with("AllocationId", allocation(gateway))
                            .with("Tags", graph.tags(gateway.tags())),
                    attachments);
        }
    }

    private @Nullable Expression allocation(NatGateway gateway) {
        return gateway.natGatewayAddresses().stream()
                .map(NatGatewayAddress::allocationId)
                .filter(Objects::nonNull)
                .findFirst()
                .map(this::address)
                .orElse(null);
    }

    private void read(RouteTable table, Resource vpc, Set<String> unassociatedSubnets) {
        String id = table.routeTableId();
        boolean main = table.associations().stream().anyMatch(each -> Boolean.TRUE.equals(each.main()));
        List<Route> routes = table.routes().stream()
                .filter(route -> !"local".equals(route.gatewayId()))
                .toList();
        if (main
                && routes.isEmpty()
                && table.tags().isEmpty()
                && table.associations().size() == 1) {
            return;
        }
        Resource resource = graph.add(
                main ? Kind.MAIN_ROUTE_TABLE : Kind.ROUTE_TABLE,
                "",
                main ? vpc.id() : id,
                Struct.EMPTY
                        .with("VpcId", vpc.reference(main ? Attribute.MAIN_ROUTE_TABLE : Attribute.ID))
                        .with("Tags", graph.tags(table.tags())));
        Struct member = Struct.EMPTY.with("RouteTableId", resource.reference(Attribute.ID));
        BiConsumer<Kind, String> associate = (kind, subnet) ->
                graph.add(kind, resource.name(), subnet + '/' + id, member.with("SubnetId", subnet(subnet)));
        table.associations().stream()
                .map(RouteTableAssociation::subnetId)
                .filter(Objects::nonNull)
                .forEach(subnet -> associate.accept(Kind.ASSOCIATION, subnet));
        if (main) {
            unassociatedSubnets.forEach(subnet -> associate.accept(Kind.MAIN_ASSOCIATION, subnet));
        }
        for (Route route : routes) {
            Resource gateway = route.natGatewayId() != null
                    ? graph.find(Kind.NAT_GATEWAY, route.natGatewayId())
                    : graph.find(Kind.INTERNET_GATEWAY, String.valueOf(route.gatewayId()));
            String destination = Stream.of(
                            route.destinationCidrBlock(),
                            route.destinationIpv6CidrBlock(),
                            route.destinationPrefixListId())
                    .filter(Objects::nonNull)
                    .findFirst()
                    .orElse("");
            if (gateway == null || route.destinationPrefixListId() != null) {
                graph.omit("the route of %s to %s".formatted(id, destination));
                continue;
            }
            graph.add(
                    Kind.ROUTE,
                    resource.name(),
                    id + '_' + destination,
                    member.with("DestinationCidrBlock", route.destinationCidrBlock())
                            .with("DestinationIpv6CidrBlock", route.destinationIpv6CidrBlock())
                            .with(
                                    gateway.kind() == Kind.NAT_GATEWAY ? "NatGatewayId" : "GatewayId",
                                    gateway.reference(Attribute.ID)),
                    attachments);
        }
    }

    /** Reads a security group with its rules, and the groups that these name. */
    Expression group(String id) {
        if (!groups.containsKey(id)) {
            ec2.describeSecurityGroups(r -> r.filters(filter("group-id", id)))
                    .securityGroups()
                    .forEach(this::read);
        }
        return groups.computeIfAbsent(id, _ -> graph.input("security group", id));
    }

    private void read(SecurityGroup group) {
        String id = group.groupId();
        Expression vpc = vpc(group.vpcId());
        if (group.groupName().equals("default")) {
            if (vpc instanceof Expression.Reference exported) {
                groups.put(id, new Expression.Reference(Kind.VPC, exported.name(), Attribute.DEFAULT_GROUP));
                graph.omit("the rules of the default security group " + id);
            }
            return;
        }
        Expression self = graph.add(
                        Kind.SECURITY_GROUP,
                        group.groupName(),
                        id,
                        Struct.of(group)
                                .only("GroupName", "Description")
                                .with("VpcId", vpc)
                                .with("Tags", graph.tags(group.tags())))
                .reference(Attribute.GROUP_ID);
        groups.put(id, self);
        for (SecurityGroupRule rule : ec2.describeSecurityGroupRulesPaginator(r -> r.filters(filter("group-id", id)))
                .securityGroupRules()) {
            Struct properties = Struct.of(rule)
                    .only(
                            "IpProtocol",
                            "FromPort",
                            "ToPort",
                            "CidrIpv4",
                            "CidrIpv6",
                            "PrefixListId",
                            "Description",
                            "ReferencedGroupInfo")
                    .with("GroupId", self)
                    .change("ReferencedGroupInfo", Struct.class, peer -> group(String.valueOf(peer.get("GroupId"))))
                    .link("PrefixListId", list -> graph.input("prefix list", list))
                    .withoutDefault("Description", "")
                    .with("Tags", graph.tags(rule.tags()));
            Kind egress = rule.referencedGroupInfo() == null ? Kind.EGRESS : Kind.GROUP_EGRESS;
            graph.add(
                    rule.isEgress() ? egress : Kind.INGRESS,
                    group.groupName(),
                    rule.securityGroupRuleId(),
                    rule.ipProtocol().equals("-1") ? properties.without("FromPort", "ToPort") : properties);
        }
    }

    /** Names the security groups of the exported VPCs that nothing asked for. */
    void omitUnusedGroups() {
        vpcs.stream()
                .filter(id -> graph.find(Kind.VPC, id) != null)
                .flatMap(
                        id -> ec2
                                .describeSecurityGroupsPaginator(r -> r.filters(filter("vpc-id", id)))
                                .securityGroups()
                                .stream())
                .filter(group -> !groups.containsKey(group.groupId())
                        && !group.groupName().equals("default"))
                .forEach(group ->
                        graph.omit("security group %s, which the cluster does not use".formatted(group.groupName())));
    }

    private static Filter filter(String name, String... values) {
        return Filter.builder().name(name).values(values).build();
    }
}
