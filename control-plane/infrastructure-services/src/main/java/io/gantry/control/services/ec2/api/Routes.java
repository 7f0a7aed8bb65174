package io.gantry.control.services.ec2.api;

import static io.gantry.control.services.ec2.api.Ec2Errors.INVALID;
import static io.gantry.control.services.ec2.api.Ec2Errors.UNSUPPORTED;
import static io.gantry.control.services.ec2.api.Ec2Resources.ROUTE_TABLE;
import static io.gantry.control.services.ec2.core.Ec2State.INTERNET_GATEWAYS;
import static io.gantry.control.services.ec2.core.Ec2State.NAT_GATEWAYS;
import static io.gantry.control.services.ec2.core.Ec2State.ROUTE_TABLES;
import static io.gantry.control.services.ec2.core.Ec2State.VPCS;

import io.gantry.common.model.IpRange;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ec2.core.Routing;
import java.util.List;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ec2.model.CreateRouteRequest;
import software.amazon.awssdk.services.ec2.model.DeleteRouteRequest;
import software.amazon.awssdk.services.ec2.model.ReplaceRouteRequest;
import software.amazon.awssdk.services.ec2.model.Route;
import software.amazon.awssdk.services.ec2.model.RouteOrigin;
import software.amazon.awssdk.services.ec2.model.RouteState;
import software.amazon.awssdk.services.ec2.model.RouteTable;

/**
 * Serves the operations on routes. Of IPv4 routes, workers enforce the default one and those to peers, so a table
 * stores no other.
 */
final class Routes {
    private static final int MAX_ROUTES = 100;
    private static final String MEMBERS = "RouteTableId! GatewayId NatGatewayId VpcPeeringConnectionId";

    private Routes() {}

    static void serve(Ec2Operations ec2) {
        for (Operation<?> operation : List.of(
                ec2.writes(CreateRouteRequest.class, MEMBERS, Routes::add),
                ec2.writes(ReplaceRouteRequest.class, MEMBERS, (edit, request) -> {
                    remove(edit, request);
                    add(edit, request);
                }))) {
            operation
                    .on(ROUTE_TABLE)
                    .restricts("DestinationCidrBlock", IpRange.ANYWHERE + ", unless the target is a peering connection")
                    .withoutEffectBecause(Ipv6Ranges.REASON, "DestinationIpv6CidrBlock", "EgressOnlyInternetGatewayId");
        }
        ec2.writes(
                        DeleteRouteRequest.class,
                        "RouteTableId! DestinationCidrBlock DestinationIpv6CidrBlock",
                        Routes::remove)
                .on(ROUTE_TABLE);
    }

    /** The canonical destination of a request or route. */
    private static String destination(SdkPojo route) {
        String ipv4 = RequestMembers.text(route, "DestinationCidrBlock");
        String ipv6 = RequestMembers.text(route, "DestinationIpv6CidrBlock");
        if (ipv4.isEmpty() && ipv6.isEmpty()) {
            throw Ec2Errors.missing("DestinationCidrBlock");
        }
        INVALID.unless(ipv4.isEmpty() || ipv6.isEmpty(), "A route has one destination.");
        return ipv6.isEmpty() ? Ec2Errors.cidr(ipv4).toString() : Permissions.ipv6(ipv6);
    }

    private static void add(Edit edit, SdkPojo request) {
        String tableId = RequestMembers.text(request, "RouteTableId");
        String destination = destination(request);
        Route added = route(edit, tableId, destination, request);
        edit.update(ROUTE_TABLES, tableId, table -> {
            List<Route> others = Edit.minus(table.routes(), added::equals);
            Ec2Errors.require(
                    others.stream().map(Routes::destination).noneMatch(destination::equals),
                    "RouteAlreadyExists",
                    "The route identified by " + destination + " already exists.");
            Ec2Errors.require(
                    others.size() < MAX_ROUTES,
                    "RouteLimitExceeded",
                    "A route table can have at most %d routes.".formatted(MAX_ROUTES));
            return table.toBuilder().routes(Edit.plus(others, added)).build();
        });
    }

    private static void remove(Edit edit, SdkPojo request) {
        String tableId = RequestMembers.text(request, "RouteTableId");
        String destination = destination(request);
        edit.update(ROUTE_TABLES, tableId, table -> {
            List<Route> kept =
                    Edit.minus(table.routes(), route -> destination(route).equals(destination));
            Ec2Errors.require(
                    kept.size() < table.routes().size(),
                    "InvalidRoute.NotFound",
                    "no route with destination-cidr-block %s in route table %s".formatted(destination, tableId));
            return table.toBuilder().routes(kept).build();
        });
    }

    /** As in AWS, GatewayId may name any kind of target. */
    private static Route route(Edit edit, String tableId, String destination, SdkPojo request) {
        String vpcId = edit.model(ROUTE_TABLES, tableId).vpcId();
        List<String> targets = RequestMembers.texts(
                request, "GatewayId", "NatGatewayId", "VpcPeeringConnectionId", "EgressOnlyInternetGatewayId");
        Ec2Errors.require(
                targets.size() == 1,
                "InvalidParameterCombination",
                "The request must contain exactly one target, such as GatewayId or NatGatewayId.");
        String target = targets.getFirst();
        boolean ipv6 = destination.contains(":");
        UNSUPPORTED.unless(
                ipv6 || target.startsWith("pcx-") != destination.equals(IpRange.ANYWHERE),
                "Gantry supports only routes with the destination %s, and narrower ones to a peering connection."
                        .formatted(IpRange.ANYWHERE));
        var route = ipv6
                ? Route.builder().destinationIpv6CidrBlock(destination)
                : Route.builder().destinationCidrBlock(destination);
        boolean sameVpc;
        if (target.startsWith("nat-") || RequestMembers.valueOf(request, "NatGatewayId") != null) {
            sameVpc = edit.model(NAT_GATEWAYS, target).vpcId().equals(vpcId);
            route.natGatewayId(target);
        } else if (target.startsWith("pcx-")) {
            sameVpc = edit.scope().get(Ec2State.PEERINGS, target).references().contains(VPCS.reference(vpcId));
            route.vpcPeeringConnectionId(target);
        } else if (ipv6 && target.startsWith("eigw-")) {
            sameVpc = edit.scope()
                    .get(Ec2State.EGRESS_GATEWAYS, target)
                    .references()
                    .contains(VPCS.reference(vpcId));
            route.egressOnlyInternetGatewayId(target);
        } else {
            sameVpc = InternetGateways.isAttached(edit.model(INTERNET_GATEWAYS, target), vpcId);
            route.gatewayId(target);
        }
        INVALID.unless(
                sameVpc,
                "route table %s and network gateway %s belong to different networks".formatted(tableId, target));
        return route.build();
    }

    /** The local routes of the VPC, then the stored ones. */
    static List<Route> render(Scope scope, RouteTable table) {
        return Stream.concat(
                        scope.get(VPCS, table.vpcId()).model().cidrs().stream().map(Routes::localRoute),
                        table.routes().stream().map(route -> withOriginAndState(scope, table, route)))
                .toList();
    }

    private static Route localRoute(String cidr) {
        return Route.builder()
                .destinationCidrBlock(cidr)
                .gatewayId("local")
                .origin(RouteOrigin.CREATE_ROUTE_TABLE)
                .state(RouteState.ACTIVE)
                .build();
    }

    private static Route withOriginAndState(Scope scope, RouteTable table, Route route) {
        return route.toBuilder()
                .origin(RouteOrigin.CREATE_ROUTE)
                .state(Routing.isActive(scope.view(), table.vpcId(), route) ? RouteState.ACTIVE : RouteState.BLACKHOLE)
                .build();
    }
}
