package io.gantry.control.services.cloudformation.types.ec2;

import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.util.List;
import software.amazon.awssdk.services.ec2.model.AcceptVpcPeeringConnectionRequest;
import software.amazon.awssdk.services.ec2.model.AssociateSubnetCidrBlockRequest;
import software.amazon.awssdk.services.ec2.model.AssociateSubnetCidrBlockResponse;
import software.amazon.awssdk.services.ec2.model.CreateEgressOnlyInternetGatewayRequest;
import software.amazon.awssdk.services.ec2.model.CreateFlowLogsRequest;
import software.amazon.awssdk.services.ec2.model.CreateVpcPeeringConnectionRequest;
import software.amazon.awssdk.services.ec2.model.DeleteEgressOnlyInternetGatewayRequest;
import software.amazon.awssdk.services.ec2.model.DeleteFlowLogsRequest;
import software.amazon.awssdk.services.ec2.model.DeleteVpcPeeringConnectionRequest;
import software.amazon.awssdk.services.ec2.model.DisassociateSubnetCidrBlockRequest;

/** Declares peering connections, flow logs, and the resources of IPv6. */
final class VpcFeatureTypes {
    private VpcFeatureTypes() {}

    static List<ResourceHandler> all() {
        return List.of(peering(), flowLog(), egressGateway(), subnetRange());
    }

    private static ResourceHandler peering() {
        return Ec2Tags.tagged("AWS::EC2::VPCPeeringConnection")
                .model(CreateVpcPeeringConnectionRequest::builder)
                .withoutEffect("PeerRoleArn")
                .attributes("Id")
                .create(context -> context.identifiedBy("Id", createPeering(context)))
                .configure(context -> {
                    context.call(AcceptVpcPeeringConnectionRequest.builder().vpcPeeringConnectionId(context.id()));
                    Ec2Tags.update(context);
                })
                .delete(
                        context -> context.call(
                                DeleteVpcPeeringConnectionRequest.builder().vpcPeeringConnectionId(context.id())),
                        "InvalidVpcPeeringConnectionID.NotFound")
                .build();
    }

    private static String createPeering(ResourceContext context) {
        return Ec2Tags.create(
                context,
                "vpc-peering-connection",
                CreateVpcPeeringConnectionRequest.builder(),
                "VpcPeeringConnection.VpcPeeringConnectionId");
    }

    private static ResourceHandler flowLog() {
        return Ec2Tags.tagged("AWS::EC2::FlowLog")
                .model(CreateFlowLogsRequest::builder)
                .properties("ResourceId")
                .create(context -> context.identifiedBy("Id", createFlowLog(context)))
                .delete(
                        context -> context.call(DeleteFlowLogsRequest.builder().flowLogIds(context.id())),
                        "InvalidFlowLogId.NotFound")
                .build();
    }

    private static String createFlowLog(ResourceContext context) {
        return Ec2Tags.create(
                context,
                "vpc-flow-log",
                CreateFlowLogsRequest.builder().resourceIds(context.properties().required("ResourceId")),
                "FlowLogIds");
    }

    private static ResourceHandler egressGateway() {
        return Ec2Tags.tagged("AWS::EC2::EgressOnlyInternetGateway")
                .properties("VpcId")
                .create(context -> context.identifiedBy("Id", createEgressGateway(context)))
                .delete(
                        context -> context.call(DeleteEgressOnlyInternetGatewayRequest.builder()
                                .egressOnlyInternetGatewayId(context.id())),
                        "InvalidGatewayID.NotFound")
                .build();
    }

    private static String createEgressGateway(ResourceContext context) {
        return Ec2Tags.create(
                context,
                "egress-only-internet-gateway",
                CreateEgressOnlyInternetGatewayRequest.builder(),
                "EgressOnlyInternetGateway.EgressOnlyInternetGatewayId");
    }

    private static ResourceHandler subnetRange() {
        return ResourceHandler.of("AWS::EC2::SubnetCidrBlock")
                .properties("SubnetId", "Ipv6CidrBlock")
                .attributes("Id")
                .create(context -> context.identifiedBy("Id", associateSubnetRange(context)))
                .delete(
                        context -> context.call(
                                DisassociateSubnetCidrBlockRequest.builder().associationId(context.id())),
                        "InvalidSubnetCidrBlockAssociationID.NotFound")
                .build();
    }

    private static String associateSubnetRange(ResourceContext context) {
        return context.call(
                        context.request(AssociateSubnetCidrBlockRequest.builder()),
                        AssociateSubnetCidrBlockResponse.class)
                .ipv6CidrBlockAssociation()
                .associationId();
    }
}
