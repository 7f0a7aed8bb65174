package io.gantry.control.services.ec2.core;

import io.gantry.common.model.IpRange;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.View;
import java.util.List;
import software.amazon.awssdk.services.ec2.model.Route;
import software.amazon.awssdk.services.ec2.model.RouteTable;
import software.amazon.awssdk.services.ec2.model.RouteTableAssociation;

/** Decides where a subnet's traffic to the outside goes. */
public final class Routing {
    /** The working target of a subnet's default route. */
    enum Exit {
        NONE,
        INTERNET_GATEWAY,
        NAT_GATEWAY
    }

    private Routing() {}

    /** Whether the target of a route still exists in the VPC. */
    public static boolean isActive(View view, String vpcId, Route route) {
        return route.natGatewayId() != null
                ? Ec2State.NAT_GATEWAYS.find(view, route.natGatewayId()) != null
                : Ec2State.inVpc(view, Ec2State.INTERNET_GATEWAYS, vpcId)
                        .anyMatch(gateway -> gateway.id().equals(route.gatewayId()));
    }

    static Exit exitOf(View view, String vpcId, String subnetId) {
        List<RouteTable> tables =
                Ec2State.inVpc(view, Ec2State.ROUTE_TABLES, vpcId).map(Resource::model).toList();
        RouteTable table =
                tables.stream()
                        .filter(
                                each ->
                                        each.associations().stream()
                                                .anyMatch(link -> subnetId.equals(link.subnetId())))
                        .findFirst()
                        .or(
                                () ->
                                        tables.stream()
                                                .filter(
                                                        each ->
                                                                each.associations().stream()
                                                                        .anyMatch(
                                                                                RouteTableAssociation
                                                                                        ::main))
                                                .findFirst())
                        .orElseThrow();
        return table.routes().stream()
                .filter(
                        route ->
                                IpRange.ANYWHERE.equals(route.destinationCidrBlock())
                                        && isActive(view, vpcId, route))
                .map(
                        route ->
                                route.natGatewayId() == null
                                        ? Exit.INTERNET_GATEWAY
                                        : Exit.NAT_GATEWAY)
                .findFirst()
                .orElse(Exit.NONE);
    }
}
