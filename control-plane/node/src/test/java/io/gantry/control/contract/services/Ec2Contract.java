package io.gantry.control.contract.services;

import io.gantry.control.contract.Example;
import io.gantry.control.contract.Instance;
import io.gantry.control.contract.ResourceContract;
import io.gantry.control.contract.ServiceContract;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.Filter;
import software.amazon.awssdk.services.ec2.model.IpPermission;
import software.amazon.awssdk.services.ec2.model.NatGatewayAddress;
import software.amazon.awssdk.services.ec2.model.RequestLaunchTemplateData;
import software.amazon.awssdk.services.ec2.model.SecurityGroupRuleDescription;
import software.amazon.awssdk.services.ec2.model.SecurityGroupRuleUpdate;
import software.amazon.awssdk.services.ec2.model.Tag;
import software.amazon.awssdk.services.ec2.model.TagSpecification;
import software.amazon.awssdk.services.ecs.EcsClient;

@SuppressWarnings("unchecked") // The SDK takes arrays of generic consumers.
final class Ec2Contract extends ServiceContract<Ec2Client> {
    private static final String ANYWHERE = "0.0.0.0/0";
    private static final int MIN_PAGE = 5;

    private final ResourceContract<Ec2Client> vpc = tagged(
                    "vpc",
                    _ -> client().createVpc(r -> r.cidrBlock("10.0.0.0/16"))
                            .vpc()
                            .vpcId())
            .notFound("InvalidVpcID.NotFound")
            .quota("ec2.vpcs", "VpcLimitExceeded")
            .delete((c, it) -> c.deleteVpc(r -> r.vpcId(it.name())));
    private final ResourceContract<Ec2Client> subnet = tagged(
                    "subnet",
                    n -> client().createSubnet(r -> r.vpcId(vpc.name()).cidrBlock("10.0." + n + ".0/24"))
                            .subnet()
                            .subnetId())
            .notFound("InvalidSubnetID.NotFound")
            .quota("ec2.subnets", "SubnetLimitExceeded")
            .delete((c, it) -> c.deleteSubnet(r -> r.subnetId(it.name())));
    private final ResourceContract<Ec2Client> table = tagged(
                    "route-table",
                    _ -> client().createRouteTable(r -> r.vpcId(vpc.name()))
                            .routeTable()
                            .routeTableId())
            .notFound("InvalidRouteTableID.NotFound")
            .quota("ec2.routeTables", "RouteTableLimitExceeded")
            .delete((c, it) -> c.deleteRouteTable(r -> r.routeTableId(it.name())));
    private final ResourceContract<Ec2Client> gateway = tagged(
                    "internet-gateway",
                    _ -> client().createInternetGateway().internetGateway().internetGatewayId())
            .notFound("InvalidInternetGatewayID.NotFound")
            .quota("ec2.internetGateways", "InternetGatewayLimitExceeded")
            .delete((c, it) -> c.deleteInternetGateway(r -> r.internetGatewayId(it.name())));
    private final ResourceContract<Ec2Client> address = tagged(
                    "elastic-ip", _ -> client().allocateAddress().allocationId())
            .notFound("InvalidAllocationID.NotFound")
            .quota(254, "AddressLimitExceeded")
            .delete((c, it) -> c.releaseAddress(r -> r.allocationId(it.name())));
    private final ResourceContract<Ec2Client> nat = tagged(
                    "natgateway",
                    n -> client().createNatGateway(r -> r.subnetId(subnet.name())
                                    .allocationId(address.get(n).name()))
                            .natGateway()
                            .natGatewayId())
            .notFound("NatGatewayNotFound")
            .quota("ec2.natGateways", "NatGatewayLimitExceeded")
            .delete((c, it) -> c.deleteNatGateway(r -> r.natGatewayId(it.name())));
    private final ResourceContract<Ec2Client> acl = tagged(
                    "network-acl",
                    _ -> client().createNetworkAcl(r -> r.vpcId(vpc.name()))
                            .networkAcl()
                            .networkAclId())
            .notFound("InvalidNetworkAclID.NotFound")
            .quota("ec2.networkAcls", "NetworkAclLimitExceeded")
            .delete((c, it) -> c.deleteNetworkAcl(r -> r.networkAclId(it.name())));
    private final ResourceContract<Ec2Client> endpoint = tagged(
                    "vpc-endpoint",
                    _ -> client().createVpcEndpoint(r -> r.vpcId(vpc.name()).serviceName("com.amazonaws.us-east-1.s3"))
                            .vpcEndpoint()
                            .vpcEndpointId())
            .notFound("InvalidVpcEndpointId.NotFound")
            .quota("ec2.endpoints", "VpcEndpointLimitExceeded")
            .delete((c, it) -> c.deleteVpcEndpoints(r -> r.vpcEndpointIds(it.name())));
    private final ResourceContract<Ec2Client> group = tagged(
                    "security-group",
                    n -> client().createSecurityGroup(r ->
                                    r.vpcId(vpc.name()).groupName("group" + n).description("web"))
                            .groupId())
            .notFound("InvalidGroup.NotFound")
            .quota("ec2.groups", "SecurityGroupLimitExceeded")
            .delete((c, it) -> c.deleteSecurityGroup(r -> r.groupId(it.name())));
    private final ResourceContract<Ec2Client> rule = tagged(
                    "security-group-rule",
                    n -> client().authorizeSecurityGroupIngress(
                                    r -> r.groupId(group.name()).ipPermissions(tcp(n)))
                            .securityGroupRules()
                            .getFirst()
                            .securityGroupRuleId())
            .notFound("InvalidSecurityGroupRuleId.NotFound")
            .quota("ec2.rules", "RulesPerSecurityGroupLimitExceeded")
            .delete((c, it) ->
                    c.revokeSecurityGroupIngress(r -> r.groupId(group.name()).securityGroupRuleIds(it.name())));
    private final ResourceContract<Ec2Client> template = tagged(
                    "launch-template",
                    n -> client().createLaunchTemplate(
                                    r -> r.launchTemplateName("hosts" + n).launchTemplateData(data()))
                            .launchTemplate()
                            .launchTemplateId())
            .notFound("InvalidLaunchTemplateId.NotFound")
            .quota("ec2.launchTemplates", "LaunchTemplateLimitExceeded")
            .delete((c, it) -> c.deleteLaunchTemplate(r -> r.launchTemplateId(it.name())));
    private final ResourceContract<Ec2Client> volume = tagged(
                    "volume",
                    _ -> client().createVolume(
                                    r -> r.availabilityZone("us-east-1a").size(1))
                            .volumeId())
            .notFound("InvalidVolume.NotFound")
            .quota("ebs.volumes", "VolumeLimitExceeded")
            .delete((c, it) -> c.deleteVolume(r -> r.volumeId(it.name())));
    private final ResourceContract<Ec2Client> snapshot = tagged(
                    "snapshot",
                    _ -> client().createSnapshot(r -> r.volumeId(volume.name())).snapshotId())
            .notFound("InvalidSnapshot.NotFound")
            .quota("ebs.snapshots", "SnapshotLimitExceeded")
            .delete((c, it) -> c.deleteSnapshot(r -> r.snapshotId(it.name())));
    private final ResourceContract<Ec2Client> networkInterface = tagged(
                    "network-interface", n -> natAddress(n).networkInterfaceId())
            .notFound("InvalidNetworkInterfaceID.NotFound")
            .quota("ec2.interfaces", "NetworkInterfaceLimitExceeded")
            .delete((c, it) -> c.deleteNatGateway(r -> r.natGatewayId(natOf(it))));

    private final ResourceContract<Ec2Client> egressGateway = tagged(
                    "egress-only-internet-gateway",
                    _ -> client().createEgressOnlyInternetGateway(r -> r.vpcId(vpc.name()))
                            .egressOnlyInternetGateway()
                            .egressOnlyInternetGatewayId())
            .notFound("InvalidGatewayID.NotFound")
            .quota("ec2.egressOnlyGateways", "EgressOnlyInternetGatewayLimitExceeded")
            .delete((c, it) -> c.deleteEgressOnlyInternetGateway(r -> r.egressOnlyInternetGatewayId(it.name())));
    private final ResourceContract<Ec2Client> peering = tagged(
                    "vpc-peering-connection",
                    n -> client().createVpcPeeringConnection(
                                    r -> r.vpcId(otherVpc(n)).peerVpcId(vpc.name()))
                            .vpcPeeringConnection()
                            .vpcPeeringConnectionId())
            .notFound("InvalidVpcPeeringConnectionID.NotFound")
            .quota("ec2.peerings", "VpcPeeringConnectionLimitExceeded")
            .delete((c, it) -> c.deleteVpcPeeringConnection(r -> r.vpcPeeringConnectionId(it.name())));
    private final ResourceContract<Ec2Client> flowLog = tagged(
                    "vpc-flow-log",
                    _ -> client().createFlowLogs(r -> r.resourceType("VPC").resourceIds(vpc.name()))
                            .flowLogIds()
                            .getFirst())
            .notFound("InvalidFlowLogId.NotFound")
            .quota("ec2.flowLogs", "FlowLogsLimitExceeded")
            .delete((c, it) -> c.deleteFlowLogs(r -> r.flowLogIds(it.name())));
    private final ResourceContract<Ec2Client> keyPair = tagged(
                    "key-pair",
                    n -> client().createKeyPair(r -> r.keyName("key" + n).keyType("ed25519"))
                            .keyPairId())
            .notFound("InvalidKeyPair.NotFound")
            .quota("ec2.keyPairs", "KeyPairLimitExceeded")
            .delete((c, it) -> c.deleteKeyPair(r -> r.keyPairId(it.name())));
    private final ResourceContract<Ec2Client> instance = tagged(
                    "instance",
                    _ -> client().runInstances(
                                    r -> r.imageId("ami-1").minCount(1).maxCount(1))
                            .instances()
                            .getFirst()
                            .instanceId())
            .notFound("InvalidInstanceID.NotFound")
            .quota("ec2.instances", "InstanceLimitExceeded")
            .deletionTakes(Duration.ofSeconds(5))
            .waitingPeriod(Duration.ofHours(2))
            .delete((c, it) -> c.terminateInstances(r -> r.instanceIds(it.name())));

    Ec2Contract() {
        super("ec2", Ec2Client.class);
        configure(
                "Describe(?!(Vpc|Instance)Attribute).*",
                e -> e.on("*").minPageSize(MIN_PAGE).otherFilter("Filters?", List.of(filter("tag-key", "other"))));
        configure("DescribeAddressesAttribute", e -> e.otherFilter("Attribute", "domain-name"));
        configure("DescribeTags|DeleteVpcEndpoints|DeleteKeyPair", Example::succeedsIfMissing);
        configure("RevokeSecurityGroupIngress", e -> e.on(group::arn));
        configure("DeleteNatGateway", e -> e.target(nat));
        creations();
        listings();
        networks();
        routes();
        acls();
        lookups();
        vpcFeatures();
        instances();
        rules();
        templates();
        write(c -> c.modifyVolume(r -> r.volumeId(volume.name()).size(2)));
    }

    private void creations() {
        write(c -> c.createVpc(r -> r.cidrBlock("10.0.0.0/16").tagSpecifications(tagsFor("vpc"))))
                .creates(vpc, arn("vpc", "*"));
        write(c -> c.createSubnet(
                        r -> r.vpcId(vpc.name()).cidrBlock("10.0.0.0/24").tagSpecifications(tagsFor("subnet"))))
                .creates(subnet, arn("subnet", "*"))
                .needs("ec2:CreateSubnet", vpc::arn);
        write(c -> c.createRouteTable(r -> r.vpcId(vpc.name()).tagSpecifications(tagsFor("route-table"))))
                .creates(table, arn("route-table", "*"))
                .needs("ec2:CreateRouteTable", vpc::arn);
        write(c -> c.createInternetGateway(r -> r.tagSpecifications(tagsFor("internet-gateway"))))
                .creates(gateway, arn("internet-gateway", "*"));
        write(c -> c.allocateAddress(r -> r.tagSpecifications(tagsFor("elastic-ip"))))
                .creates(address, arn("elastic-ip", "*"));
        write(c -> c.createNatGateway(r -> r.subnetId(subnet.name())
                        .allocationId(address.name())
                        .tagSpecifications(tagsFor("natgateway"))))
                .creates(nat, arn("natgateway", "*"))
                .needs("ec2:CreateNatGateway", subnet::arn)
                .needs("ec2:CreateNatGateway", address::arn);
        write(c -> c.createNetworkAcl(r -> r.vpcId(vpc.name()).tagSpecifications(tagsFor("network-acl"))))
                .creates(acl, arn("network-acl", "*"))
                .needs("ec2:CreateNetworkAcl", vpc::arn);
        write(c -> c.createVpcEndpoint(r -> r.vpcId(vpc.name())
                        .serviceName("com.amazonaws.us-east-1.s3")
                        .tagSpecifications(tagsFor("vpc-endpoint"))))
                .creates(endpoint, arn("vpc-endpoint", "*"))
                .needs("ec2:CreateVpcEndpoint", vpc::arn);
        write(c -> c.createSecurityGroup(r -> r.vpcId(vpc.name())
                        .groupName("group")
                        .description("web")
                        .tagSpecifications(tagsFor("security-group"))))
                .creates(group, arn("security-group", "*"))
                .needs("ec2:CreateSecurityGroup", vpc::arn);
        write(c -> c.createLaunchTemplate(r -> r.launchTemplateName("hosts")
                        .launchTemplateData(data())
                        .tagSpecifications(tagsFor("launch-template"))))
                .creates(template, arn("launch-template", "*"));
        write(c -> c.createVolume(r -> r.availabilityZone("us-east-1a").size(1).tagSpecifications(tagsFor("volume"))))
                .creates(volume, arn("volume", "*"));
        write(c -> c.createSnapshot(r -> r.volumeId(volume.name()).tagSpecifications(tagsFor("snapshot"))))
                .creates(snapshot, arn("snapshot", "*"))
                .needs("ec2:CreateSnapshot", volume::arn);
    }

    private void listings() {
        read(c -> c.describeVpcs()).lists(vpc);
        read(c -> c.describeSubnets()).lists(subnet);
        read(c -> c.describeRouteTables()).lists(table);
        read(c -> c.describeInternetGateways()).lists(gateway);
        read(c -> c.describeAddresses()).lists(address);
        read(c -> c.describeNatGateways()).lists(nat);
        read(c -> c.describeNetworkAcls()).lists(acl);
        read(c -> c.describeVpcEndpoints()).lists(endpoint);
        read(c -> c.describeSecurityGroups()).lists(group);
        read(c -> c.describeSecurityGroupRules(_ -> {})).lists(rule);
        read(c -> c.describeLaunchTemplates()).lists(template);
        read(c -> c.describeVolumes()).lists(volume);
        read(c -> c.describeSnapshots()).lists(snapshot);
        read(c -> c.describeNetworkInterfaces()).lists(networkInterface);
        read(c -> c.describeAddressesAttribute(_ -> {})).lists(address);
        read(c -> c.describeAvailabilityZones());
        read(c -> c.describeInstanceTypes(_ -> {}));
        read(c -> c.describePrefixLists());
        exempt(
                "paging.rows",
                "GetManagedPrefixListEntries",
                "The rows are the address ranges of AWS's own services; no call creates one.");
        read(c -> {
            exceedPage(n ->
                    client().modifyVolume(r -> r.volumeId(volume.get(n).name()).size(2)));
            c.describeVolumesModifications();
        });
        read(c -> {
            client(EcsClient.class).createCluster();
            exceedPage(_ -> registerHost());
            c.describeInstances();
        });
    }

    private void networks() {
        read(c -> c.describeVpcAttribute(r -> r.vpcId(vpc.name()).attribute("enableDnsSupport")));
        write(c -> c.modifyVpcAttribute(r -> r.vpcId(vpc.name()).enableDnsHostnames(v -> v.value(true))));
        write(this::associateRange);
        write(c -> c.disassociateVpcCidrBlock(r -> r.associationId(associateRange(client()))))
                .target(vpc)
                .notFound("InvalidVpcCidrBlockAssociationID.NotFound");
        write(c -> c.modifySubnetAttribute(r -> r.subnetId(subnet.name()).mapPublicIpOnLaunch(v -> v.value(true))));
        write(this::attach).on(gateway::arn, vpc::arn);
        write(c -> c.detachInternetGateway(
                        r -> r.internetGatewayId(attach(client())).vpcId(vpc.name())))
                .on(gateway::arn, vpc::arn);
        write(c -> c.modifyVpcEndpoint(r -> r.vpcEndpointId(endpoint.name()).resetPolicy(true)));
        write(c -> c.disassociateAddress(r -> r.associationId(natAddress(0).associationId())))
                .on(address::arn)
                .failsWith(400, "OperationNotPermitted");
    }

    private void routes() {
        write(this::addRoute);
        write(c -> c.replaceRoute(r -> r.routeTableId(addRoute(client()))
                .destinationCidrBlock(ANYWHERE)
                .natGatewayId(nat.name())));
        write(c -> c.deleteRoute(r -> r.routeTableId(addRoute(client())).destinationCidrBlock(ANYWHERE)));
        write(this::associateTable).on(table::arn, subnet::arn);
        write(c -> c.disassociateRouteTable(r -> r.associationId(associateTable(client()))))
                .on(table::arn);
        write(c -> c.replaceRouteTableAssociation(
                        r -> r.routeTableId(table.get(1).name()).associationId(associateTable(client()))))
                .on(table::arn, () -> table.get(1).arn());
    }

    private void acls() {
        write(this::addEntry);
        write(c -> c.replaceNetworkAclEntry(r -> r.networkAclId(addEntry(client()))
                .ruleNumber(1)
                .egress(false)
                .protocol("-1")
                .ruleAction("allow")
                .cidrBlock(ANYWHERE)));
        write(c -> c.deleteNetworkAclEntry(
                r -> r.networkAclId(addEntry(client())).ruleNumber(1).egress(false)));
        write(c -> {
            Filter ofSubnet = filter("association.subnet-id", subnet.name());
            var association = client().describeNetworkAcls(r -> r.filters(ofSubnet))
                    .networkAcls()
                    .getFirst()
                    .associations()
                    .getFirst();
            c.replaceNetworkAclAssociation(
                    r -> r.networkAclId(acl.name()).associationId(association.networkAclAssociationId()));
        });
    }

    private void rules() {
        write(c -> c.authorizeSecurityGroupIngress(r -> r.groupId(group.name())
                        .ipPermissions(tcp(80))
                        .tagSpecifications(tagsFor("security-group-rule"))))
                .needs("ec2:CreateTags", () -> arn("security-group-rule/*"));
        write(this::allowEgress);
        write(c -> c.revokeSecurityGroupEgress(
                r -> r.groupId(allowEgress(client())).ipPermissions(tcp(80))));
        write(c -> c.updateSecurityGroupRuleDescriptionsEgress(
                r -> r.groupId(allowEgress(client())).ipPermissions(tcp(80))));
        write(c -> {
            var text = SecurityGroupRuleDescription.builder()
                    .securityGroupRuleId(rule.name())
                    .description("new")
                    .build();
            c.updateSecurityGroupRuleDescriptionsIngress(
                    r -> r.groupId(group.name()).securityGroupRuleDescriptions(text));
        });
        write(c -> {
            var update = SecurityGroupRuleUpdate.builder()
                    .securityGroupRuleId(rule.name())
                    .securityGroupRule(s -> s.ipProtocol("-1").cidrIpv4(ANYWHERE))
                    .build();
            c.modifySecurityGroupRules(r -> r.groupId(group.name()).securityGroupRules(update));
        });
    }

    private void templates() {
        write(this::addVersion);
        write(c -> c.modifyLaunchTemplate(
                r -> r.launchTemplateId(addVersion(client())).defaultVersion("2")));
        write(c -> c.deleteLaunchTemplateVersions(
                r -> r.launchTemplateId(addVersion(client())).versions("2")));
        read(c -> {
            exceedPage(_ -> addVersion(client()));
            c.describeLaunchTemplateVersions(r -> r.launchTemplateId(template.name()));
        });
    }

    private ResourceContract<Ec2Client> tagged(String type, IntFunction<String> create) {
        return resource("ec2:" + type, n -> {
                    String id = create.apply(n);
                    return new Instance(id, arn(type, type.equals("key-pair") ? "key" + n : id));
                })
                .tags(
                        (c, it, tags) ->
                                c.createTags(r -> r.resources(it.name()).tags(tags(tags, Tag::builder))),
                        (c, it, keys) ->
                                c.deleteTags(r -> r.resources(it.name()).tags(keysOnly(keys))),
                        (c, it) -> c.describeTags(r -> r.filters(filter("resource-id", it.name())))
                                .tags());
    }

    private static List<Tag> keysOnly(List<String> keys) {
        return keys.stream().map(key -> Tag.builder().key(key).build()).toList();
    }

    private String arn(String type, String id) {
        return type.equals("snapshot") ? "arn:aws:ec2:us-east-1::snapshot/" + id : arn(type + '/' + id);
    }

    private static TagSpecification tagsFor(String type) {
        return TagSpecification.builder()
                .resourceType(type)
                .tags(tags(Tag::builder))
                .build();
    }

    private static Filter filter(String name, String value) {
        return Filter.builder().name(name).values(value).build();
    }

    private static IpPermission tcp(int port) {
        return IpPermission.builder()
                .ipProtocol("tcp")
                .fromPort(port)
                .toPort(port)
                .ipRanges(range -> range.cidrIp(ANYWHERE))
                .build();
    }

    private static void exceedPage(Consumer<Integer> create) {
        IntStream.rangeClosed(0, MIN_PAGE).forEach(create::accept);
    }

    private RequestLaunchTemplateData data() {
        return RequestLaunchTemplateData.builder()
                .instanceType("t3.small")
                .userData(secret("cHJpdmF0ZQ"))
                .build();
    }

    private void registerHost() {
        client(EcsClient.class)
                .registerContainerInstance(r -> r.totalResources(
                        cpu -> cpu.name("CPU").type("INTEGER").integerValue(1024),
                        memory -> memory.name("MEMORY").type("INTEGER").integerValue(1024)));
    }

    private NatGatewayAddress natAddress(int n) {
        return client().describeNatGateways(r -> r.natGatewayIds(nat.get(n).name()))
                .natGateways()
                .getFirst()
                .natGatewayAddresses()
                .getFirst();
    }

    private String natOf(Instance eni) {
        return client().describeNatGateways().natGateways().stream()
                .filter(each -> each.natGatewayAddresses()
                        .getFirst()
                        .networkInterfaceId()
                        .equals(eni.name()))
                .findFirst()
                .orElseThrow()
                .natGatewayId();
    }

    private String associateRange(Ec2Client c) {
        return c.associateVpcCidrBlock(r -> r.vpcId(vpc.name()).cidrBlock("10.1.0.0/16"))
                .cidrBlockAssociation()
                .associationId();
    }

    private String associateTable(Ec2Client c) {
        return c.associateRouteTable(r -> r.routeTableId(table.name()).subnetId(subnet.name()))
                .associationId();
    }

    private String attach(Ec2Client c) {
        c.attachInternetGateway(r -> r.internetGatewayId(gateway.name()).vpcId(vpc.name()));
        return gateway.name();
    }

    private String addRoute(Ec2Client c) {
        c.createRoute(
                r -> r.routeTableId(table.name()).destinationCidrBlock(ANYWHERE).gatewayId(attach(client())));
        return table.name();
    }

    private String addEntry(Ec2Client c) {
        c.createNetworkAclEntry(r -> r.networkAclId(acl.name())
                .ruleNumber(1)
                .egress(false)
                .protocol("-1")
                .ruleAction("allow")
                .cidrBlock(ANYWHERE));
        return acl.name();
    }

    private String allowEgress(Ec2Client c) {
        c.authorizeSecurityGroupEgress(r -> r.groupId(group.name()).ipPermissions(tcp(80)));
        return group.name();
    }

    private String addVersion(Ec2Client c) {
        c.createLaunchTemplateVersion(r -> r.launchTemplateId(template.name()).launchTemplateData(data()));
        return template.name();
    }

    private void lookups() {
        read(c -> c.describeRegions());
        read(c -> c.describeVpcEndpointServices());
        read(c -> c.describeImages());
        read(c -> c.describeVpnGateways());
        read(c -> c.describeInstanceTypeOfferings(_ -> {}));
        read(c -> c.describeManagedPrefixLists(_ -> {}));
        read(c -> c.getManagedPrefixListEntries(r -> r.prefixListId("pl-12345678")))
                .on("arn:aws:ec2:us-east-1:aws:prefix-list/pl-12345678")
                .minPageSize(MIN_PAGE);
    }

    private void vpcFeatures() {
        write(c -> c.createEgressOnlyInternetGateway(
                        r -> r.vpcId(vpc.name()).tagSpecifications(tagsFor("egress-only-internet-gateway"))))
                .creates(egressGateway, arn("egress-only-internet-gateway", "*"))
                .needs("ec2:CreateEgressOnlyInternetGateway", vpc::arn);
        read(c -> c.describeEgressOnlyInternetGateways()).lists(egressGateway);
        write(this::associateIpv6);
        write(c -> c.disassociateSubnetCidrBlock(r -> r.associationId(associateIpv6(client()))))
                .target(subnet)
                .notFound("InvalidSubnetCidrBlockAssociationID.NotFound");
        write(c -> c.createFlowLogs(
                        r -> r.resourceType("VPC").resourceIds(vpc.name()).tagSpecifications(tagsFor("vpc-flow-log"))))
                .creates(flowLog, arn("vpc-flow-log", "*"))
                .needs("ec2:CreateFlowLogs", vpc::arn);
        read(c -> c.describeFlowLogs()).lists(flowLog);
        write(c -> c.createVpcPeeringConnection(r -> r.vpcId(vpc.name())
                        .peerVpcId(otherVpc(99))
                        .tagSpecifications(tagsFor("vpc-peering-connection"))))
                .creates(peering, arn("vpc-peering-connection", "*"))
                .needs("ec2:CreateVpcPeeringConnection", vpc::arn);
        write(c -> c.acceptVpcPeeringConnection(r -> r.vpcPeeringConnectionId(peering.name())))
                .on(peering::arn, vpc::arn);
        write(c -> c.modifyVpcPeeringConnectionOptions(r -> r.vpcPeeringConnectionId(peering.name())));
        read(c -> c.describeVpcPeeringConnections()).lists(peering);
    }

    private void instances() {
        write(c -> c.createKeyPair(r -> r.keyName("new").keyType("ed25519").tagSpecifications(tagsFor("key-pair"))))
                .creates(keyPair, arn("key-pair", "new"))
                .sensitive("KeyMaterial");
        write(c -> c.importKeyPair(r -> r.keyName("new")
                        .publicKeyMaterial(SdkBytes.fromUtf8String("ssh-rsa AAAAB3"))
                        .tagSpecifications(tagsFor("key-pair"))))
                .creates(keyPair, arn("key-pair", "new"));
        exempt("retry.*", "CreateKeyPair", "It has no client token, and the private key is not stored.");
        read(c -> c.describeKeyPairs()).lists(keyPair);
        write(c -> c.runInstances(r -> r.imageId("ami-1")
                        .minCount(1)
                        .maxCount(1)
                        .securityGroupIds(group.name())
                        .userData("")
                        .subnetId(subnet.name())
                        .tagSpecifications(tagsFor("instance"))))
                .creates(instance, arn("instance", "*"))
                .needs("ec2:RunInstances", subnet::arn)
                .needs("ec2:RunInstances", group::arn)
                .needs("iam:PassRole", () -> "arn:aws:iam::123456789012:role/*");
        read(c -> c.describeInstanceAttribute(r -> r.instanceId(instance.name()).attribute("userData")));
        write(c -> c.modifyInstanceAttribute(r -> r.instanceId(instance.name()).disableApiStop(v -> v.value(true))));
        read(c -> c.describeInstanceCreditSpecifications()).lists(instance);
    }

    private String otherVpc(int n) {
        return client().createVpc(r -> r.cidrBlock("172.20." + n + ".0/24"))
                .vpc()
                .vpcId();
    }

    private String associateIpv6(Ec2Client c) {
        String range = client().associateVpcCidrBlock(r -> r.vpcId(vpc.name()).amazonProvidedIpv6CidrBlock(true))
                .ipv6CidrBlockAssociation()
                .ipv6CidrBlock();
        return c.associateSubnetCidrBlock(r -> r.subnetId(subnet.name()).ipv6CidrBlock(range.replace("/56", "/64")))
                .ipv6CidrBlockAssociation()
                .associationId();
    }
}
