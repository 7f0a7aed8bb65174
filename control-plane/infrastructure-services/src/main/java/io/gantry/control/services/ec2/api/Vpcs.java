package io.gantry.control.services.ec2.api;

import static io.gantry.control.services.ec2.api.Ec2Errors.INVALID;
import static io.gantry.control.services.ec2.api.Ec2Resources.VPC;
import static io.gantry.control.services.ec2.api.Ec2Resources.byAssociation;
import static io.gantry.control.services.ec2.core.Ec2State.GROUPS;
import static io.gantry.control.services.ec2.core.Ec2State.NETWORK_ACLS;
import static io.gantry.control.services.ec2.core.Ec2State.ROUTE_TABLES;
import static io.gantry.control.services.ec2.core.Ec2State.SUBNETS;
import static io.gantry.control.services.ec2.core.Ec2State.VPCS;

import io.gantry.common.model.IpRange;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.api.SdkModels;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.ec2.core.Ec2Ids;
import io.gantry.control.services.ec2.core.VpcConfig;
import io.gantry.control.services.ec2.core.VpcRows;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ec2.model.AssociateVpcCidrBlockRequest;
import software.amazon.awssdk.services.ec2.model.AttributeBooleanValue;
import software.amazon.awssdk.services.ec2.model.CreateVpcRequest;
import software.amazon.awssdk.services.ec2.model.CreateVpcResponse;
import software.amazon.awssdk.services.ec2.model.DeleteVpcRequest;
import software.amazon.awssdk.services.ec2.model.DescribeVpcAttributeRequest;
import software.amazon.awssdk.services.ec2.model.DescribeVpcAttributeResponse;
import software.amazon.awssdk.services.ec2.model.DescribeVpcsRequest;
import software.amazon.awssdk.services.ec2.model.DescribeVpnGatewaysRequest;
import software.amazon.awssdk.services.ec2.model.DescribeVpnGatewaysResponse;
import software.amazon.awssdk.services.ec2.model.DisassociateVpcCidrBlockRequest;
import software.amazon.awssdk.services.ec2.model.ModifyVpcAttributeRequest;
import software.amazon.awssdk.services.ec2.model.RouteTableAssociation;
import software.amazon.awssdk.services.ec2.model.Vpc;
import software.amazon.awssdk.services.ec2.model.VpcCidrBlockAssociation;
import software.amazon.awssdk.services.ec2.model.VpcIpv6CidrBlockAssociation;
import software.amazon.awssdk.services.ec2.model.VpcState;

/** Serves the operations on VPCs and their address ranges. */
final class Vpcs {
    private static final int MAX_CIDRS = 50;
    private static final List<IpRange> RESERVED = List.of(
            IpRange.ipv4("0.0.0.0/8"),
            IpRange.ipv4("127.0.0.0/8"),
            IpRange.ipv4("169.254.0.0/16"),
            IpRange.ipv4("224.0.0.0/3"));

    private static final Listing<VpcConfig, Vpc> LISTING = new Listing<>(
            VPCS,
            Vpcs::render,
            new Filters<Vpc>("vpc-id", Vpc::vpcId, Vpc::tags)
                    .on("cidr cidr-block cidrBlock", Vpc::cidrBlock)
                    .on("is-default isDefault", Vpc::isDefault)
                    .on("state", Vpc::stateAsString)
                    .on("owner-id", Vpc::ownerId)
                    .on("dhcp-options-id", Vpc::dhcpOptionsId)
                    .any(
                            "ipv6-cidr-block-association.association-id",
                            Vpc::ipv6CidrBlockAssociationSet,
                            VpcIpv6CidrBlockAssociation::associationId)
                    .any(
                            "cidr-block-association.cidr-block",
                            Vpc::cidrBlockAssociationSet,
                            VpcCidrBlockAssociation::cidrBlock)
                    .any(
                            "cidr-block-association.association-id",
                            Vpc::cidrBlockAssociationSet,
                            VpcCidrBlockAssociation::associationId));

    private Vpcs() {}

    static void serve(Ec2Operations ec2) {
        ec2.creates(
                        CreateVpcRequest.class,
                        "CidrBlock! InstanceTenancy",
                        "vpc",
                        Vpcs::create,
                        (scope, id) -> CreateVpcResponse.builder()
                                .vpc(LISTING.one(scope, id))
                                .build())
                .withoutEffect("InstanceTenancy")
                .withoutEffectBecause(
                        Ipv6Ranges.REASON, "AmazonProvidedIpv6CidrBlock", "Ipv6CidrBlockNetworkBorderGroup");
        ec2.writes(DeleteVpcRequest.class, "VpcId!", Vpcs::delete).on(VPC);
        // The CDK asks for them when it looks a VPC up. None can be created.
        ec2.reads(DescribeVpnGatewaysRequest.class, "VpnGatewayIds", (_, request) -> {
            Ec2Errors.require(
                    request.vpnGatewayIds().isEmpty(), "InvalidVpnGatewayID.NotFound", "Gantry has no VPN gateways.");
            return DescribeVpnGatewaysResponse.builder().vpnGateways(List.of()).build();
        });
        ec2.lists(DescribeVpcsRequest.class, "VpcIds", LISTING, "Vpcs");
        ec2.reads(DescribeVpcAttributeRequest.class, "VpcId! Attribute!", Vpcs::attribute)
                .on(VPC);
        ec2.writes(
                        ModifyVpcAttributeRequest.class,
                        "VpcId! EnableDnsSupport EnableDnsHostnames EnableNetworkAddressUsageMetrics",
                        Vpcs::modify)
                .on(VPC)
                .withoutEffect("EnableDnsSupport", "EnableDnsHostnames", "EnableNetworkAddressUsageMetrics");
        ec2.writes(
                        AssociateVpcCidrBlockRequest.class,
                        "VpcId! CidrBlock",
                        Vpcs::associate,
                        (scope, results) -> changed(AssociateVpcCidrBlockRequest.class, scope, results, "associated"))
                .on(VPC)
                .withoutEffectBecause(
                        Ipv6Ranges.REASON, "AmazonProvidedIpv6CidrBlock", "Ipv6CidrBlockNetworkBorderGroup");
        ec2.writes(
                        DisassociateVpcCidrBlockRequest.class,
                        "AssociationId!",
                        Vpcs::disassociate,
                        (scope, results) ->
                                changed(DisassociateVpcCidrBlockRequest.class, scope, results, "disassociated"))
                .on(VPC, byAssociation(VPC, Vpcs::associationIds));
    }

    /** The response about a range; the results are the VPC's id and the range. */
    private static SdkPojo changed(Class<? extends SdkPojo> request, Scope scope, List<String> results, String state) {
        String id = results.getFirst();
        String cidr = results.getLast();
        return SdkModels.response(
                request,
                cidr.contains(":")
                        ? Map.of(
                                "VpcId", id, "Ipv6CidrBlockAssociation", Ipv6Ranges.association(scope, id, cidr, state))
                        : Map.of("VpcId", id, "CidrBlockAssociation", association(id, cidr, state)));
    }

    private static void create(Edit edit, CreateVpcRequest request, String id) {
        String tenancy = Objects.requireNonNullElse(request.instanceTenancyAsString(), "default");
        INVALID.unless(
                List.of("default", "dedicated").contains(tenancy), "InstanceTenancy must be default or dedicated.");
        var config = new VpcConfig(
                List.of(range(request.cidrBlock()).toString()), false, tenancy, true, false, false, List.of());
        if (Boolean.TRUE.equals(request.amazonProvidedIpv6CidrBlock())) {
            config = Ipv6Ranges.withRange(edit.scope(), id, config);
        }
        VpcRows.vpc(edit.tagged(Resource.of(id, config)), List.of()).forEach(edit::put);
    }

    private static IpRange range(String text) {
        IpRange range = Ec2Errors.cidr(text);
        Ec2Errors.require(
                hasValidSize(range) && RESERVED.stream().noneMatch(range::overlaps),
                "InvalidVpc.Range",
                "The CIDR '" + text + "' is invalid: it must be between /16 and /28, and outside " + RESERVED);
        return range;
    }

    static boolean hasValidSize(IpRange range) {
        return range.prefix() >= 16 && range.prefix() <= 28;
    }

    /** Deletes what was created with the VPC; any other resource in it prevents the deletion. */
    private static void delete(Edit edit, DeleteVpcRequest request) {
        Scope scope = edit.scope();
        String id = scope.get(VPCS, request.vpcId()).id();
        Ec2Errors.require(
                scope.inVpc(SUBNETS, id).findAny().isEmpty()
                        && scope.inVpc(GROUPS, id).count() == 1,
                "DependencyViolation",
                "The vpc '" + id + "' has dependencies and cannot be deleted.");
        SecurityGroups.deleteWithRules(edit, VpcRows.defaultGroupId(id));
        edit.delete(NETWORK_ACLS, VpcRows.defaultAclId(id));
        scope.inVpc(ROUTE_TABLES, id)
                .filter(table -> table.model().associations().stream().anyMatch(RouteTableAssociation::main))
                .forEach(table -> edit.delete(ROUTE_TABLES, table.id()));
        edit.delete(VPCS, id);
    }

    private static DescribeVpcAttributeResponse attribute(Scope scope, DescribeVpcAttributeRequest request) {
        VpcConfig vpc = scope.get(VPCS, request.vpcId()).model();
        var response = DescribeVpcAttributeResponse.builder().vpcId(request.vpcId());
        return switch (request.attribute()) {
            case ENABLE_DNS_SUPPORT ->
                response.enableDnsSupport(flag -> flag.value(vpc.dnsSupport())).build();
            case ENABLE_DNS_HOSTNAMES ->
                response.enableDnsHostnames(flag -> flag.value(vpc.dnsHostnames()))
                        .build();
            case ENABLE_NETWORK_ADDRESS_USAGE_METRICS ->
                response.enableNetworkAddressUsageMetrics(flag -> flag.value(vpc.usageMetrics()))
                        .build();
            case UNKNOWN_TO_SDK_VERSION -> throw INVALID.apply("Unknown attribute " + request.attributeAsString());
        };
    }

    private static void modify(Edit edit, ModifyVpcAttributeRequest request) {
        edit.update(
                VPCS,
                request.vpcId(),
                vpc -> new VpcConfig(
                        vpc.cidrs(),
                        vpc.isDefault(),
                        vpc.tenancy(),
                        flag(request.enableDnsSupport(), vpc.dnsSupport()),
                        flag(request.enableDnsHostnames(), vpc.dnsHostnames()),
                        flag(request.enableNetworkAddressUsageMetrics(), vpc.usageMetrics()),
                        vpc.ipv6Cidrs()));
    }

    /** The requested value of an attribute, or else its current one. */
    static boolean flag(@Nullable AttributeBooleanValue requested, boolean current) {
        return (requested == null || requested.value() == null) ? current : requested.value();
    }

    private static void associate(Edit edit, AssociateVpcCidrBlockRequest request) {
        if (Boolean.TRUE.equals(request.amazonProvidedIpv6CidrBlock())) {
            INVALID.unless(request.cidrBlock() == null, "Associate one range at a time.");
            VpcConfig dualStack =
                    Ipv6Ranges.withRange(edit.scope(), request.vpcId(), edit.model(VPCS, request.vpcId()));
            edit.update(VPCS, edit.result(request.vpcId()), _ -> dualStack);
            edit.result(dualStack.ipv6Cidrs().getLast());
            return;
        }
        if (request.cidrBlock() == null) {
            throw Ec2Errors.missing("CidrBlock");
        }
        IpRange added = range(request.cidrBlock());
        List<String> cidrs = edit.model(VPCS, request.vpcId()).cidrs();
        Ec2Errors.require(
                cidrs.stream().map(IpRange::ipv4).noneMatch(added::overlaps),
                "CidrConflict",
                "The CIDR '" + added + "' overlaps with another of the VPC.");
        Peerings.validateRange(edit.scope(), request.vpcId(), added);
        Ec2Errors.require(
                cidrs.size() < MAX_CIDRS, "CidrLimitExceeded", "A VPC can have at most " + MAX_CIDRS + " CIDR blocks.");
        edit.update(
                VPCS,
                edit.result(request.vpcId()),
                vpc -> vpc.withCidrs(Edit.plus(cidrs, edit.result(added.toString()))));
    }

    private static void disassociate(Edit edit, DisassociateVpcCidrBlockRequest request) {
        for (Resource<VpcConfig> row : edit.scope().all(VPCS).toList()) {
            for (String cidr : row.model().ipv6Cidrs()) {
                if (associationId(row.id(), cidr).equals(request.associationId())) {
                    edit.update(
                            VPCS,
                            edit.result(row.id()),
                            vpc -> vpc.withIpv6Cidrs(Edit.minus(vpc.ipv6Cidrs(), cidr::equals)));
                    edit.result(cidr);
                    return;
                }
            }
            List<String> cidrs = row.model().cidrs();
            for (String cidr : cidrs) {
                if (associationId(row.id(), cidr).equals(request.associationId())) {
                    Ec2Errors.require(
                            !cidr.equals(cidrs.getFirst()),
                            "OperationNotPermitted",
                            "The primary CIDR block of a VPC cannot be disassociated.");
                    Ec2Errors.require(
                            hasNoSubnetIn(edit, row, cidr),
                            "InvalidCidrBlock.InUse",
                            "The CIDR '" + cidr + "' has subnets.");
                    edit.update(
                            VPCS,
                            edit.result(row.id()),
                            vpc -> vpc.withCidrs(Edit.minus(cidrs, edit.result(cidr)::equals)));
                    return;
                }
            }
        }
        throw AwsErrors.of(
                "InvalidVpcCidrBlockAssociationID.NotFound",
                "The association ID '" + request.associationId() + "' does not exist");
    }

    private static boolean hasNoSubnetIn(Edit edit, Resource<VpcConfig> vpc, String cidr) {
        return edit.scope()
                .inVpc(SUBNETS, vpc.id())
                .noneMatch(subnet ->
                        IpRange.ipv4(cidr).contains(IpRange.ipv4(subnet.model().cidrBlock())));
    }

    static String associationId(String vpcId, String cidr) {
        return Ec2Ids.derive("vpc-cidr-assoc", cidr + vpcId);
    }

    private static VpcCidrBlockAssociation association(String vpcId, String cidr, String state) {
        return VpcCidrBlockAssociation.builder()
                .associationId(associationId(vpcId, cidr))
                .cidrBlock(cidr)
                .cidrBlockState(block -> block.state(state))
                .build();
    }

    private static Vpc render(Scope scope, Resource<VpcConfig> row) {
        VpcConfig vpc = row.model();
        return Vpc.builder()
                .vpcId(row.id())
                .ownerId(scope.account())
                .state(VpcState.AVAILABLE)
                .cidrBlock(vpc.cidrs().getFirst())
                .cidrBlockAssociationSet(vpc.cidrs().stream()
                        .map(cidr -> association(row.id(), cidr, "associated"))
                        .toList())
                .ipv6CidrBlockAssociationSet(vpc.ipv6Cidrs().stream()
                        .map(cidr -> Ipv6Ranges.association(scope, row.id(), cidr, "associated"))
                        .toList())
                .isDefault(vpc.isDefault())
                .instanceTenancy(vpc.tenancy())
                .dhcpOptionsId("default")
                .tags(Tags.of(row))
                .build();
    }

    private static Stream<String> associationIds(Resource<VpcConfig> row) {
        return Stream.concat(row.model().cidrs().stream(), row.model().ipv6Cidrs().stream())
                .map(cidr -> associationId(row.id(), cidr));
    }
}
