package io.gantry.control.services.cloudformation.types.ec2;

import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.util.List;
import software.amazon.awssdk.services.ec2.model.AssociateRouteTableRequest;
import software.amazon.awssdk.services.ec2.model.AssociateRouteTableResponse;
import software.amazon.awssdk.services.ec2.model.CreateRouteRequest;
import software.amazon.awssdk.services.ec2.model.CreateRouteTableRequest;
import software.amazon.awssdk.services.ec2.model.CreateRouteTableResponse;
import software.amazon.awssdk.services.ec2.model.DeleteRouteRequest;
import software.amazon.awssdk.services.ec2.model.DeleteRouteTableRequest;
import software.amazon.awssdk.services.ec2.model.DisassociateRouteTableRequest;
import software.amazon.awssdk.services.ec2.model.ReplaceRouteRequest;
import software.amazon.awssdk.services.ec2.model.ReplaceRouteTableAssociationRequest;
import software.amazon.awssdk.services.ec2.model.ReplaceRouteTableAssociationResponse;

/** Declares route tables, their routes and their associations. */
final class RouteTypes {
    private static final String[] TARGETS = {
        "GatewayId", "NatGatewayId", "VpcPeeringConnectionId", "EgressOnlyInternetGatewayId"
    };

    private RouteTypes() {}

    static List<ResourceHandler> all() {
        return List.of(table(), route(), association());
    }

    private static ResourceHandler table() {
        return Ec2Tags.tagged("AWS::EC2::RouteTable")
                .properties("VpcId")
                .create(context -> context.identifiedBy("RouteTableId", createTable(context)))
                .delete(
                        context ->
                                context.call(DeleteRouteTableRequest.builder().routeTableId(context.id())),
                        "InvalidRouteTableID.NotFound")
                .build();
    }

    private static String createTable(ResourceContext context) {
        return context.call(
                        Ec2Tags.specified(context, "route-table").into(CreateRouteTableRequest.builder()),
                        CreateRouteTableResponse.class)
                .routeTable()
                .routeTableId();
    }

    private static ResourceHandler route() {
        return ResourceHandler.of("AWS::EC2::Route")
                .properties("RouteTableId", "DestinationCidrBlock", "DestinationIpv6CidrBlock")
                .properties(TARGETS)
                .unsupported("DestinationPrefixListId", "InstanceId")
                .create(context -> {
                    context.call(context.request(CreateRouteRequest.builder()));
                    return context.properties().required("RouteTableId")
                            + '|'
                            + context.identifiedBy(
                                    "CidrBlock",
                                    context.properties()
                                            .renamed("DestinationIpv6CidrBlock", "DestinationCidrBlock")
                                            .required("DestinationCidrBlock"));
                })
                .configure(context -> {
                    if (context.isUpdate() && context.changed(TARGETS)) {
                        context.call(context.request(ReplaceRouteRequest.builder()));
                    }
                })
                .delete(
                        context -> context.call(context.request(DeleteRouteRequest.builder())),
                        "InvalidRoute.NotFound",
                        "InvalidRouteTableID.NotFound")
                .build();
    }

    /** A subnet has one association, so another table takes it over in place. Only the attribute Id changes. */
    private static ResourceHandler association() {
        return ResourceHandler.of("AWS::EC2::SubnetRouteTableAssociation")
                .properties("RouteTableId", "SubnetId")
                .notReplacedBy("RouteTableId")
                .create(context -> context.identifiedBy("Id", associate(context)))
                .configure(context -> {
                    if (context.isUpdate() && context.changed("RouteTableId")) {
                        context.setAttribute("Id", replaceAssociation(context));
                    }
                })
                .delete(
                        context -> context.call(
                                DisassociateRouteTableRequest.builder().associationId(context.attribute("Id"))),
                        "InvalidAssociationID.NotFound")
                .build();
    }

    private static String associate(ResourceContext context) {
        return context.call(context.request(AssociateRouteTableRequest.builder()), AssociateRouteTableResponse.class)
                .associationId();
    }

    private static String replaceAssociation(ResourceContext context) {
        return context.call(
                        context.request(ReplaceRouteTableAssociationRequest.builder())
                                .associationId(context.attribute("Id")),
                        ReplaceRouteTableAssociationResponse.class)
                .newAssociationId();
    }
}
