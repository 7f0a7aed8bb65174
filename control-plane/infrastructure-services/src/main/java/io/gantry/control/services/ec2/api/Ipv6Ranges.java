package io.gantry.control.services.ec2.api;

import static io.gantry.control.services.ec2.api.Ec2Resources.SUBNET;
import static io.gantry.control.services.ec2.core.Ec2State.EGRESS_GATEWAYS;
import static io.gantry.control.services.ec2.core.Ec2State.SUBNETS;
import static io.gantry.control.services.ec2.core.Ec2State.VPCS;

import io.gantry.common.model.IpRange;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.ec2.core.Ec2Ids;
import io.gantry.control.services.ec2.core.VpcConfig;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ec2.model.AssociateSubnetCidrBlockRequest;
import software.amazon.awssdk.services.ec2.model.AssociateSubnetCidrBlockResponse;
import software.amazon.awssdk.services.ec2.model.CreateEgressOnlyInternetGatewayRequest;
import software.amazon.awssdk.services.ec2.model.CreateEgressOnlyInternetGatewayResponse;
import software.amazon.awssdk.services.ec2.model.DeleteEgressOnlyInternetGatewayRequest;
import software.amazon.awssdk.services.ec2.model.DeleteEgressOnlyInternetGatewayResponse;
import software.amazon.awssdk.services.ec2.model.DescribeEgressOnlyInternetGatewaysRequest;
import software.amazon.awssdk.services.ec2.model.DisassociateSubnetCidrBlockRequest;
import software.amazon.awssdk.services.ec2.model.EgressOnlyInternetGateway;
import software.amazon.awssdk.services.ec2.model.InternetGatewayAttachment;
import software.amazon.awssdk.services.ec2.model.Subnet;
import software.amazon.awssdk.services.ec2.model.SubnetIpv6CidrBlockAssociation;
import software.amazon.awssdk.services.ec2.model.VpcIpv6CidrBlockAssociation;

/** Stores the IPv6 ranges and egress-only gateways of dual-stack networks. Their traffic uses IPv4. */
final class Ipv6Ranges {
    static final String REASON = "tasks get no IPv6 address";

    private static final int MAX_RANGES = 5;
    private static final Listing<EgressOnlyInternetGateway, EgressOnlyInternetGateway> GATEWAYS = new Listing<>(
            EGRESS_GATEWAYS,
            (_, row) -> row.model().toBuilder()
                    .egressOnlyInternetGatewayId(row.id())
                    .tags(Tags.of(row))
                    .build(),
            new Filters<>(
                    "egress-only-internet-gateway-id",
                    EgressOnlyInternetGateway::egressOnlyInternetGatewayId,
                    EgressOnlyInternetGateway::tags));

    private Ipv6Ranges() {}

    static void serve(Ec2Operations ec2) {
        ec2.creates(
                        CreateEgressOnlyInternetGatewayRequest.class,
                        "VpcId!",
                        "eigw",
                        Ipv6Ranges::createGateway,
                        Ipv6Ranges::createGatewayResponse)
                .alsoNeeds(Ec2Resources.onIds("VpcId"));
        ec2.writes(
                        DeleteEgressOnlyInternetGatewayRequest.class,
                        "EgressOnlyInternetGatewayId!",
                        (edit, request) -> edit.delete(EGRESS_GATEWAYS, request.egressOnlyInternetGatewayId()),
                        (_, _) -> DeleteEgressOnlyInternetGatewayResponse.builder()
                                .returnCode(true)
                                .build())
                .on(Ec2Resources.EGRESS_GATEWAY);
        ec2.lists(
                DescribeEgressOnlyInternetGatewaysRequest.class,
                "EgressOnlyInternetGatewayIds",
                GATEWAYS,
                "EgressOnlyInternetGateways");
        ec2.writes(
                        AssociateSubnetCidrBlockRequest.class,
                        "SubnetId! Ipv6CidrBlock!",
                        Ipv6Ranges::associate,
                        Ipv6Ranges::associateResponse)
                .on(SUBNET)
                .withoutEffectBecause(REASON, "Ipv6CidrBlock");
        ec2.writes(DisassociateSubnetCidrBlockRequest.class, "AssociationId!", Ipv6Ranges::disassociate)
                .on(SUBNET, Ec2Resources.byAssociation(SUBNET, Ipv6Ranges::associationIds));
    }

    private static CreateEgressOnlyInternetGatewayResponse createGatewayResponse(Scope scope, String id) {
        return CreateEgressOnlyInternetGatewayResponse.builder()
                .egressOnlyInternetGateway(GATEWAYS.one(scope, id))
                .build();
    }

    private static void associate(Edit edit, AssociateSubnetCidrBlockRequest request) {
        edit.update(
                SUBNETS,
                edit.result(request.subnetId()),
                subnet -> withRange(edit.scope(), request.subnetId(), subnet, request.ipv6CidrBlock()));
    }

    private static AssociateSubnetCidrBlockResponse associateResponse(Scope scope, List<String> ids) {
        SubnetIpv6CidrBlockAssociation association =
                scope.get(SUBNETS, ids.getFirst()).model().ipv6CidrBlockAssociationSet().stream()
                        .findFirst()
                        .orElse(null);
        return AssociateSubnetCidrBlockResponse.builder()
                .subnetId(ids.getFirst())
                .ipv6CidrBlockAssociation(association)
                .build();
    }

    private static void createGateway(Edit edit, CreateEgressOnlyInternetGatewayRequest request, String id) {
        String vpcId = edit.scope().get(VPCS, request.vpcId()).id();
        var attachment = InternetGatewayAttachment.builder()
                .vpcId(vpcId)
                .state("attached")
                .build();
        edit.create(Resource.of(
                        id,
                        EgressOnlyInternetGateway.builder()
                                .attachments(attachment)
                                .build())
                .withReferences(List.of(VPCS.reference(vpcId))));
    }

    /** The VPC with a /56 of the range for documentation. No group of its text starts with a zero. */
    static VpcConfig withRange(Scope scope, String vpcId, VpcConfig vpc) {
        Ec2Errors.require(
                vpc.ipv6Cidrs().size() < MAX_RANGES,
                "CidrLimitExceeded",
                "A VPC can have %d IPv6 ranges.".formatted(MAX_RANGES));
        int bits = vpcId.hashCode();
        String added = IntStream.range(0, MAX_RANGES)
                .mapToObj(n -> "2001:db8:%x:%x00::/56".formatted((bits >>> 16) | 0x1000, (bits & 0xf0) | 0x10 | n))
                .filter(cidr -> !vpc.ipv6Cidrs().contains(cidr))
                .findFirst()
                .orElseThrow();
        return vpc.withIpv6Cidrs(Edit.plus(vpc.ipv6Cidrs(), added));
    }

    static Subnet withRange(Scope scope, String subnetId, Subnet subnet, String cidr) {
        IpRange range = IpRange.block(Permissions.ipv6(cidr));
        Ec2Errors.require(
                scope.get(VPCS, subnet.vpcId()).model().ipv6Cidrs().stream()
                        .anyMatch(outer -> IpRange.parse(outer).contains(range)),
                "InvalidSubnet.Range",
                "The CIDR '%s' is not within the IPv6 range of the VPC.".formatted(cidr));
        Ec2Errors.require(
                subnet.ipv6CidrBlockAssociationSet().isEmpty(),
                "CidrLimitExceeded",
                "A subnet can have one IPv6 range.");
        return subnet.toBuilder()
                .ipv6CidrBlockAssociationSet(SubnetIpv6CidrBlockAssociation.builder()
                        .associationId(Ec2Ids.derive("subnet-cidr-assoc", subnetId + cidr))
                        .ipv6CidrBlock(cidr)
                        .ipv6CidrBlockState(block -> block.state("associated"))
                        .build())
                .build();
    }

    static VpcIpv6CidrBlockAssociation association(Scope scope, String vpcId, String cidr, String state) {
        return VpcIpv6CidrBlockAssociation.builder()
                .associationId(Vpcs.associationId(vpcId, cidr))
                .ipv6CidrBlock(cidr)
                .ipv6Pool("Amazon")
                .networkBorderGroup(scope.region())
                .ipv6CidrBlockState(block -> block.state(state))
                .build();
    }

    private static Stream<String> associationIds(Resource<Subnet> row) {
        return row.model().ipv6CidrBlockAssociationSet().stream().map(SubnetIpv6CidrBlockAssociation::associationId);
    }

    private static void disassociate(Edit edit, DisassociateSubnetCidrBlockRequest request) {
        String id = edit.scope()
                .all(SUBNETS)
                .filter(row -> associationIds(row).anyMatch(request.associationId()::equals))
                .findFirst()
                .orElseThrow(() -> AwsErrors.of(
                        "InvalidSubnetCidrBlockAssociationID.NotFound",
                        "The association ID '%s' does not exist".formatted(request.associationId())))
                .id();
        edit.update(
                SUBNETS,
                id,
                subnet -> subnet.toBuilder()
                        .ipv6CidrBlockAssociationSet(List.of())
                        .build());
    }
}
