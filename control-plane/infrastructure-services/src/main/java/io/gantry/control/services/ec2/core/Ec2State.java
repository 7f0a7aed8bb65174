package io.gantry.control.services.ec2.core;

import io.gantry.common.check.Check;
import io.gantry.control.kernel.resource.Reference;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ebs.core.EbsState;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ec2.model.Address;
import software.amazon.awssdk.services.ec2.model.EgressOnlyInternetGateway;
import software.amazon.awssdk.services.ec2.model.FlowLog;
import software.amazon.awssdk.services.ec2.model.InternetGateway;
import software.amazon.awssdk.services.ec2.model.KeyPairInfo;
import software.amazon.awssdk.services.ec2.model.NatGateway;
import software.amazon.awssdk.services.ec2.model.NetworkAcl;
import software.amazon.awssdk.services.ec2.model.RouteTable;
import software.amazon.awssdk.services.ec2.model.SecurityGroup;
import software.amazon.awssdk.services.ec2.model.SecurityGroupRule;
import software.amazon.awssdk.services.ec2.model.Subnet;
import software.amazon.awssdk.services.ec2.model.VpcEndpoint;
import software.amazon.awssdk.services.ec2.model.VpcPeeringConnection;

/** Declares the state of EC2. A resource refers to its VPC, and to what else it depends on. */
public final class Ec2State {
    public static final ResourceType<VpcConfig> VPCS = type("vpcs", VpcConfig.class, "vpc", "InvalidVpcID.NotFound")
            .quota(1_000, "VpcLimitExceeded")
            .build();
    public static final ResourceType<Subnet> SUBNETS = type(
                    "subnets", Subnet.class, "subnet", "InvalidSubnetID.NotFound")
            .quota(10_000, "SubnetLimitExceeded")
            .build();
    public static final ResourceType<RouteTable> ROUTE_TABLES = type(
                    "routeTables", RouteTable.class, "routeTable", "InvalidRouteTableID.NotFound")
            .quota(10_000, "RouteTableLimitExceeded")
            .build();
    public static final ResourceType<InternetGateway> INTERNET_GATEWAYS = type(
                    "internetGateways", InternetGateway.class, "internetGateway", "InvalidInternetGatewayID.NotFound")
            .quota(1_000, "InternetGatewayLimitExceeded")
            .build();
    public static final ResourceType<NatGateway> NAT_GATEWAYS = type(
                    "natGateways", NatGateway.class, "NAT gateway", "NatGatewayNotFound")
            .quota(1_000, "NatGatewayLimitExceeded")
            .build();
    public static final ResourceType<Address> ADDRESSES = type(
                    "addresses", Address.class, "allocation", "InvalidAllocationID.NotFound")
            .uniqueName(Address::publicIp)
            .build();
    public static final ResourceType<NetworkAcl> NETWORK_ACLS = type(
                    "networkAcls", NetworkAcl.class, "networkAcl", "InvalidNetworkAclID.NotFound")
            .quota(10_000, "NetworkAclLimitExceeded")
            .build();
    public static final ResourceType<VpcEndpoint> ENDPOINTS = type(
                    "endpoints", VpcEndpoint.class, "VPC endpoint", "InvalidVpcEndpointId.NotFound")
            .quota(10_000, "VpcEndpointLimitExceeded")
            .build();

    public static final ResourceType<EgressOnlyInternetGateway> EGRESS_GATEWAYS = type(
                    "egressOnlyGateways", EgressOnlyInternetGateway.class, "gateway", "InvalidGatewayID.NotFound")
            .quota(1_000, "EgressOnlyInternetGatewayLimitExceeded")
            .build();
    public static final ResourceType<VpcPeeringConnection> PEERINGS = type(
                    "peerings",
                    VpcPeeringConnection.class,
                    "vpcPeeringConnection",
                    "InvalidVpcPeeringConnectionID.NotFound")
            .quota(1_000, "VpcPeeringConnectionLimitExceeded")
            .build();
    public static final ResourceType<FlowLog> FLOW_LOGS = type(
                    "flowLogs", FlowLog.class, "flow log", "InvalidFlowLogId.NotFound")
            .quota(1_000, "FlowLogsLimitExceeded")
            .build();
    public static final ResourceType<KeyPairInfo> KEY_PAIRS = type(
                    "keyPairs", KeyPairInfo.class, "key pair", "InvalidKeyPair.NotFound")
            .uniqueName(KeyPairInfo::keyName)
            .duplicate(_ -> new Rejected("InvalidKeyPair.Duplicate", "The keypair already exists"))
            .quota(5_000, "KeyPairLimitExceeded")
            .build();
    public static final ResourceType<StoredInstance> INSTANCES = type(
                    "instances", StoredInstance.class, "instance", "InvalidInstanceID.NotFound")
            .quota(250, "InstanceLimitExceeded")
            .build();

    /** Security groups without their rules. */
    public static final ResourceType<SecurityGroup> GROUPS = type(
                    "groups", SecurityGroup.class, "security group", "InvalidGroup.NotFound")
            .uniqueName(group -> "'" + group.groupName() + "' of VPC '" + group.vpcId() + "'")
            .duplicate(name -> new Rejected("InvalidGroup.Duplicate", "The security group " + name + " already exists"))
            .quota(10_000, "SecurityGroupLimitExceeded")
            .build();

    public static final ResourceType<SecurityGroupRule> RULES = type(
                    "rules", SecurityGroupRule.class, "security group rule", "InvalidSecurityGroupRuleId.NotFound")
            .quota(100_000, "RulesPerSecurityGroupLimitExceeded")
            .build();

    /** The unique name keeps an address from being held twice. Only subnets limit their number. */
    public static final ResourceType<TaskInterface> INTERFACES = type(
                    "interfaces", TaskInterface.class, "networkInterface", "InvalidNetworkInterfaceID.NotFound")
            .uniqueName(row -> AddressPools.privateName(row.subnetId(), row.privateIp()))
            .duplicate(name -> new Rejected(ResourceType.VERSION_CONFLICT, name + " was taken concurrently."))
            .quota(Integer.MAX_VALUE, "NetworkInterfaceLimitExceeded")
            .build();

    /** The types by the prefix of their ids. */
    public static final SortedMap<String, ResourceType<?>> TYPES =
            Collections.unmodifiableSortedMap(new TreeMap<>(Map.<String, ResourceType<?>>ofEntries(
                    Map.entry("vpc", VPCS),
                    Map.entry("eigw", EGRESS_GATEWAYS),
                    Map.entry("pcx", PEERINGS),
                    Map.entry("fl", FLOW_LOGS),
                    Map.entry("key", KEY_PAIRS),
                    Map.entry("i", INSTANCES),
                    Map.entry("vol", EbsState.VOLUMES),
                    Map.entry("snap", EbsState.SNAPSHOTS),
                    Map.entry("lt", LaunchTemplateRows.TEMPLATES),
                    Map.entry("subnet", SUBNETS),
                    Map.entry("rtb", ROUTE_TABLES),
                    Map.entry("igw", INTERNET_GATEWAYS),
                    Map.entry("nat", NAT_GATEWAYS),
                    Map.entry("eipalloc", ADDRESSES),
                    Map.entry("acl", NETWORK_ACLS),
                    Map.entry("vpce", ENDPOINTS),
                    Map.entry("sg", GROUPS),
                    Map.entry("sgr", RULES),
                    Map.entry("eni", INTERFACES))));

    private Ec2State() {}

    private static <M> ResourceType.Builder<M> type(String name, Class<M> model, String noun, String notFound) {
        return ResourceType.of(
                        "ec2." + name,
                        model,
                        id -> new Rejected(notFound, "The " + noun + " ID '" + id + "' does not exist"))
                .inUse(id -> new Rejected(
                        "DependencyViolation", "The " + noun + " '" + id + "' has dependencies and cannot be deleted."))
                .tooManyTags("TagLimitExceeded");
    }

    public static void declare(Schema.Builder schema) {
        TYPES.values().stream().filter(type -> type.name().startsWith("ec2.")).forEach(type -> type.declare(schema));
        LaunchTemplateRows.VERSIONS.declare(schema);
        schema.tables(
                        Ec2Change.REVISION,
                        AddressPools.PRIVATE_CURSORS,
                        AddressPools.PUBLIC_CURSORS,
                        AddressPools.PUBLIC,
                        Vnis.TABLE)
                .command("ec2.change", FeatureLevel.V2, Ec2Change.class, Ec2Change::apply)
                .reply("ec2.changed", Ec2Change.Applied.class);
    }

    /** The resources of a type that refer to another resource, in the order of their ids. */
    public static <M> Stream<Resource<M>> dependents(
            View view, ResourceType<M> type, ResourceType<?> targetType, String targetId) {
        String target = targetType.reference(targetId);
        String prefix = type.reference("");
        return view.get(Reference.TABLE)
                .streamFrom(new Reference(target, prefix))
                .map(Map.Entry::getKey)
                .takeWhile(key -> key.target().equals(target) && key.source().startsWith(prefix))
                .map(key -> Check.present(type.find(view, ResourceType.idOf(key.source())), key));
    }

    /** The resources of a type in a VPC. */
    public static <M> Stream<Resource<M>> inVpc(View view, ResourceType<M> type, String vpcId) {
        return dependents(view, type, VPCS, vpcId);
    }

    /** The rules of a security group. */
    public static Stream<Resource<SecurityGroupRule>> rulesOf(View view, String groupId) {
        return dependents(view, RULES, GROUPS, groupId)
                .filter(rule -> rule.model().groupId().equals(groupId));
    }
}
