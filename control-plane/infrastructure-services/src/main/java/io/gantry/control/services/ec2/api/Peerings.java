package io.gantry.control.services.ec2.api;

import static io.gantry.control.services.ec2.api.Ec2Errors.INVALID;
import static io.gantry.control.services.ec2.api.Ec2Errors.UNSUPPORTED;
import static io.gantry.control.services.ec2.api.Ec2Resources.PEERING;
import static io.gantry.control.services.ec2.api.Ec2Resources.VPC;
import static io.gantry.control.services.ec2.api.Ec2Resources.onIds;
import static io.gantry.control.services.ec2.core.Ec2State.PEERINGS;
import static io.gantry.control.services.ec2.core.Ec2State.VPCS;

import io.gantry.common.model.IpRange;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.ec2.core.Routing;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ec2.model.AcceptVpcPeeringConnectionRequest;
import software.amazon.awssdk.services.ec2.model.AcceptVpcPeeringConnectionResponse;
import software.amazon.awssdk.services.ec2.model.CidrBlock;
import software.amazon.awssdk.services.ec2.model.CreateVpcPeeringConnectionRequest;
import software.amazon.awssdk.services.ec2.model.CreateVpcPeeringConnectionResponse;
import software.amazon.awssdk.services.ec2.model.DeleteVpcPeeringConnectionRequest;
import software.amazon.awssdk.services.ec2.model.DescribeVpcPeeringConnectionsRequest;
import software.amazon.awssdk.services.ec2.model.ModifyVpcPeeringConnectionOptionsRequest;
import software.amazon.awssdk.services.ec2.model.PeeringConnectionOptionsRequest;
import software.amazon.awssdk.services.ec2.model.VpcPeeringConnection;
import software.amazon.awssdk.services.ec2.model.VpcPeeringConnectionVpcInfo;

/** Serves peering connections between the VPCs of one account and region. */
final class Peerings {
    private static final int MAX_PEERINGS_PER_VPC = 50;
    private static final Listing<VpcPeeringConnection, VpcPeeringConnection> LISTING = new Listing<>(
            PEERINGS,
            (scope, row) -> row.model().toBuilder()
                    .vpcPeeringConnectionId(row.id())
                    .requesterVpcInfo(render(scope, row.model().requesterVpcInfo()))
                    .accepterVpcInfo(render(scope, row.model().accepterVpcInfo()))
                    .tags(Tags.of(row))
                    .build(),
            new Filters<VpcPeeringConnection>(
                            "vpc-peering-connection-id",
                            VpcPeeringConnection::vpcPeeringConnectionId,
                            VpcPeeringConnection::tags)
                    .on(
                            "requester-vpc-info.vpc-id",
                            each -> each.requesterVpcInfo().vpcId())
                    .on(
                            "accepter-vpc-info.vpc-id",
                            each -> each.accepterVpcInfo().vpcId())
                    .on("status-code", each -> each.status().codeAsString()));

    private Peerings() {}

    static void serve(Ec2Operations ec2) {
        ec2.creates(
                        CreateVpcPeeringConnectionRequest.class,
                        "VpcId! PeerVpcId!",
                        "pcx",
                        Peerings::create,
                        Peerings::createResponse)
                .alsoNeeds(onIds("VpcId"))
                .restricts("PeerOwnerId", "the caller's account")
                .restricts("PeerRegion", "the caller's region");
        ec2.writes(
                        AcceptVpcPeeringConnectionRequest.class,
                        "VpcPeeringConnectionId!",
                        Peerings::accept,
                        Peerings::acceptResponse)
                .on(PEERING)
                .on(VPC, Peerings::accepterVpcIds);
        ec2.writes(ModifyVpcPeeringConnectionOptionsRequest.class, "VpcPeeringConnectionId!", Peerings::modifyOptions)
                .on(PEERING)
                .withoutEffect("RequesterPeeringConnectionOptions", "AccepterPeeringConnectionOptions");
        ec2.writes(
                        DeleteVpcPeeringConnectionRequest.class,
                        "VpcPeeringConnectionId!",
                        (edit, request) -> edit.delete(PEERINGS, request.vpcPeeringConnectionId()))
                .on(PEERING);
        ec2.lists(
                DescribeVpcPeeringConnectionsRequest.class,
                "VpcPeeringConnectionIds",
                LISTING,
                "VpcPeeringConnections");
    }

    private static CreateVpcPeeringConnectionResponse createResponse(Scope scope, String id) {
        return CreateVpcPeeringConnectionResponse.builder()
                .vpcPeeringConnection(LISTING.one(scope, id))
                .build();
    }

    private static void accept(Edit edit, AcceptVpcPeeringConnectionRequest request) {
        edit.update(
                PEERINGS,
                edit.result(request.vpcPeeringConnectionId()),
                each -> each.toBuilder()
                        .status(status -> status.code("active").message("Active"))
                        .build());
    }

    private static AcceptVpcPeeringConnectionResponse acceptResponse(Scope scope, List<String> ids) {
        return AcceptVpcPeeringConnectionResponse.builder()
                .vpcPeeringConnection(LISTING.one(scope, ids.getFirst()))
                .build();
    }

    private static List<String> accepterVpcIds(
            io.gantry.control.aws.Scope scope, AcceptVpcPeeringConnectionRequest request) {
        return Optional.ofNullable(PEERING.find(scope, RequestMembers.text(request, "VpcPeeringConnectionId")))
                .map(row -> row.model().accepterVpcInfo().vpcId())
                .stream()
                .toList();
    }

    private static void modifyOptions(Edit edit, ModifyVpcPeeringConnectionOptionsRequest request) {
        edit.update(
                PEERINGS,
                request.vpcPeeringConnectionId(),
                each -> each.toBuilder()
                        .requesterVpcInfo(
                                withOptions(each.requesterVpcInfo(), request.requesterPeeringConnectionOptions()))
                        .accepterVpcInfo(
                                withOptions(each.accepterVpcInfo(), request.accepterPeeringConnectionOptions()))
                        .build());
    }

    private static void create(Edit edit, CreateVpcPeeringConnectionRequest request, String id) {
        Scope scope = edit.scope();
        UNSUPPORTED.unless(
                Objects.requireNonNullElse(request.peerOwnerId(), scope.account())
                                .equals(scope.account())
                        && Objects.requireNonNullElse(request.peerRegion(), scope.region())
                                .equals(scope.region()),
                "Gantry peers only VPCs of the same account and region.");
        for (List<String> pair :
                List.of(List.of(request.vpcId(), request.peerVpcId()), List.of(request.peerVpcId(), request.vpcId()))) {
            Ec2Errors.require(
                    scope.inVpc(PEERINGS, pair.getFirst()).count() < MAX_PEERINGS_PER_VPC,
                    "ActiveVpcPeeringConnectionPerVpcLimitExceeded",
                    "A VPC can have at most %d peering connections.".formatted(MAX_PEERINGS_PER_VPC));
            edit.model(VPCS, pair.getLast())
                    .cidrs()
                    .forEach(cidr -> requireUnrouted(scope, pair.getFirst(), IpRange.ipv4(cidr)));
        }
        var connection = VpcPeeringConnection.builder()
                .requesterVpcInfo(side(request.vpcId()))
                .accepterVpcInfo(side(request.peerVpcId()))
                .status(status -> status.code("pending-acceptance"))
                .build();
        edit.create(Resource.of(id, connection)
                .withReferences(List.of(VPCS.reference(request.vpcId()), VPCS.reference(request.peerVpcId()))));
    }

    /** Validates a range that is added to a VPC against its peers, and theirs. */
    static void validateRange(Scope scope, String vpcId, IpRange added) {
        peers(scope, vpcId).forEach(peer -> requireUnrouted(scope, peer, added));
    }

    /** A VPC has one routing table on a worker, so the ranges of all its peers must differ. */
    private static void requireUnrouted(Scope scope, String vpcId, IpRange range) {
        Stream.concat(Stream.of(vpcId), peers(scope, vpcId))
                .forEach(id -> INVALID.unless(
                        scope.get(VPCS, id).model().cidrs().stream()
                                .map(IpRange::ipv4)
                                .noneMatch(range::overlaps),
                        "The range %s overlaps with %s. The ranges of a VPC and of all its peers must differ."
                                .formatted(range, id)));
    }

    private static Stream<String> peers(Scope scope, String vpcId) {
        return scope.inVpc(PEERINGS, vpcId).map(row -> Routing.otherSide(row.model(), vpcId));
    }

    private static VpcPeeringConnectionVpcInfo side(String vpcId) {
        return VpcPeeringConnectionVpcInfo.builder()
                .vpcId(vpcId)
                .peeringOptions(options -> options.allowDnsResolutionFromRemoteVpc(false))
                .build();
    }

    private static VpcPeeringConnectionVpcInfo withOptions(
            VpcPeeringConnectionVpcInfo side, @Nullable PeeringConnectionOptionsRequest given) {
        return given == null
                ? side
                : side.toBuilder()
                        .peeringOptions(ModelCopy.into(side.peeringOptions().toBuilder(), given)
                                .build())
                        .build();
    }

    private static VpcPeeringConnectionVpcInfo render(Scope scope, VpcPeeringConnectionVpcInfo side) {
        List<String> cidrs = scope.get(VPCS, side.vpcId()).model().cidrs();
        return side.toBuilder()
                .ownerId(scope.account())
                .region(scope.region())
                .cidrBlock(cidrs.getFirst())
                .cidrBlockSet(cidrs.stream()
                        .map(cidr -> CidrBlock.builder().cidrBlock(cidr).build())
                        .toList())
                .build();
    }
}
