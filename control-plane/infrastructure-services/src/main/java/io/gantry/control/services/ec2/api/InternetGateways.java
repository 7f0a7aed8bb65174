package io.gantry.control.services.ec2.api;

import static io.gantry.control.services.ec2.api.Ec2Errors.INVALID;
import static io.gantry.control.services.ec2.api.Ec2Resources.INTERNET_GATEWAY;
import static io.gantry.control.services.ec2.api.Ec2Resources.VPC;
import static io.gantry.control.services.ec2.core.Ec2State.INTERFACES;
import static io.gantry.control.services.ec2.core.Ec2State.INTERNET_GATEWAYS;
import static io.gantry.control.services.ec2.core.Ec2State.VPCS;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.ec2.core.VpcRows;
import java.util.List;
import software.amazon.awssdk.services.ec2.model.AttachInternetGatewayRequest;
import software.amazon.awssdk.services.ec2.model.CreateInternetGatewayRequest;
import software.amazon.awssdk.services.ec2.model.CreateInternetGatewayResponse;
import software.amazon.awssdk.services.ec2.model.DeleteInternetGatewayRequest;
import software.amazon.awssdk.services.ec2.model.DescribeInternetGatewaysRequest;
import software.amazon.awssdk.services.ec2.model.DetachInternetGatewayRequest;
import software.amazon.awssdk.services.ec2.model.InternetGateway;
import software.amazon.awssdk.services.ec2.model.InternetGatewayAttachment;

/** Serves the operations on internet gateways. */
final class InternetGateways {
    private static final InternetGateway DETACHED =
            InternetGateway.builder().attachments(List.of()).build();

    private static final Listing<InternetGateway, InternetGateway> LISTING = new Listing<>(
            INTERNET_GATEWAYS,
            (scope, row) -> row.model().toBuilder()
                    .internetGatewayId(row.id())
                    .ownerId(scope.account())
                    .tags(Tags.of(row))
                    .build(),
            new Filters<InternetGateway>(
                            "internet-gateway-id", InternetGateway::internetGatewayId, InternetGateway::tags)
                    .on("owner-id", InternetGateway::ownerId)
                    .any("attachment.vpc-id", InternetGateway::attachments, InternetGatewayAttachment::vpcId)
                    .any("attachment.state", InternetGateway::attachments, InternetGatewayAttachment::stateAsString));

    private InternetGateways() {}

    static void serve(Ec2Operations ec2) {
        ec2.creates(
                CreateInternetGatewayRequest.class,
                "",
                "igw",
                (edit, _, id) -> edit.create(Resource.of(id, DETACHED)),
                (scope, id) -> CreateInternetGatewayResponse.builder()
                        .internetGateway(LISTING.one(scope, id))
                        .build());
        ec2.writes(DeleteInternetGatewayRequest.class, "InternetGatewayId!", InternetGateways::deleteInternetGateway)
                .on(INTERNET_GATEWAY);
        ec2.writes(AttachInternetGatewayRequest.class, "InternetGatewayId! VpcId!", InternetGateways::attach)
                .on(INTERNET_GATEWAY)
                .on(VPC);
        ec2.writes(DetachInternetGatewayRequest.class, "InternetGatewayId! VpcId!", InternetGateways::detach)
                .on(INTERNET_GATEWAY)
                .on(VPC);
        ec2.lists(DescribeInternetGatewaysRequest.class, "InternetGatewayIds", LISTING, "InternetGateways");
    }

    private static void deleteInternetGateway(Edit edit, DeleteInternetGatewayRequest request) {
        String id = request.internetGatewayId();
        Ec2Errors.require(
                edit.model(INTERNET_GATEWAYS, id).attachments().isEmpty(),
                "DependencyViolation",
                "The internetGateway '" + id + "' has dependencies and cannot be deleted.");
        edit.delete(INTERNET_GATEWAYS, id);
    }

    private static void attach(Edit edit, AttachInternetGatewayRequest request) {
        Resource<InternetGateway> row = edit.scope().get(INTERNET_GATEWAYS, request.internetGatewayId());
        String vpcId = edit.scope().get(VPCS, request.vpcId()).id();
        Ec2Errors.require(
                row.model().attachments().isEmpty(),
                "Resource.AlreadyAssociated",
                "resource " + row.id() + " is already attached to a network");
        INVALID.unless(
                edit.scope().inVpc(INTERNET_GATEWAYS, vpcId).findAny().isEmpty(),
                "Network " + vpcId + " already has an internet gateway attached");
        edit.put(row.withModel(VpcRows.attachedGateway(vpcId)).withReferences(List.of(VPCS.reference(vpcId))));
    }

    private static void detach(Edit edit, DetachInternetGatewayRequest request) {
        Resource<InternetGateway> row = edit.scope().get(INTERNET_GATEWAYS, request.internetGatewayId());
        String vpcId = request.vpcId();
        Ec2Errors.require(
                isAttached(row.model(), vpcId),
                "Gateway.NotAttached",
                "resource " + row.id() + " is not attached to network " + vpcId);
        Ec2Errors.require(
                edit.scope()
                        .inVpc(INTERFACES, vpcId)
                        .allMatch(each -> each.model().publicIp() == null),
                "DependencyViolation",
                "Network "
                        + vpcId
                        + " has some mapped public address(es). Please unmap those public address(es) before detaching the gateway.");
        edit.put(row.withModel(DETACHED).withReferences(List.of()));
    }

    static boolean isAttached(InternetGateway gateway, String vpcId) {
        return gateway.attachments().stream()
                .anyMatch(attachment -> attachment.vpcId().equals(vpcId));
    }
}
