package io.gantry.control.services.ec2.api;

import static io.gantry.control.services.ec2.api.Ec2Errors.INVALID;
import static io.gantry.control.services.ec2.api.Ec2Errors.UNSUPPORTED;
import static io.gantry.control.services.ec2.api.Ec2Resources.ROUTE_TABLE;
import static io.gantry.control.services.ec2.core.Ec2State.INTERNET_GATEWAYS;
import static io.gantry.control.services.ec2.core.Ec2State.NAT_GATEWAYS;
import static io.gantry.control.services.ec2.core.Ec2State.ROUTE_TABLES;
import static io.gantry.control.services.ec2.core.Ec2State.VPCS;

import io.gantry.common.model.IpRange;
import io.gantry.control.services.ec2.core.Routing;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ec2.model.CreateRouteRequest;
import software.amazon.awssdk.services.ec2.model.DeleteRouteRequest;
import software.amazon.awssdk.services.ec2.model.ReplaceRouteRequest;
import software.amazon.awssdk.services.ec2.model.Route;
import software.amazon.awssdk.services.ec2.model.RouteOrigin;
import software.amazon.awssdk.services.ec2.model.RouteState;
import software.amazon.awssdk.services.ec2.model.RouteTable;

/**
 * Serves the operations on routes. Workers enforce only a default route, so a table stores no
 * other.
 */
final class Routes {
    private static final String MEMBERS =
            "RouteTableId! DestinationCidrBlock! GatewayId NatGatewayId";

    private Routes() {}

    static void serve(Ec2Operations ec2) {
        ec2.writes(CreateRouteRequest.class, MEMBERS, Routes::create)
                .on(ROUTE_TABLE)
                .restricts("DestinationCidrBlock", IpRange.ANYWHERE);
        ec2.writes(ReplaceRouteRequest.class, MEMBERS, Routes::replaceRoute)
                .on(ROUTE_TABLE)
                .restricts("DestinationCidrBlock", IpRange.ANYWHERE);
        ec2.writes(
                        DeleteRouteRequest.class,
                        "RouteTableId! DestinationCidrBlock!",
                        (edit, request) -> {
                            requireRoute(
                                    edit, request.routeTableId(), request.destinationCidrBlock());
                            store(edit, request.routeTableId(), List.of());
                        })
                .on(ROUTE_TABLE);
    }

    private static void replaceRoute(Edit edit, ReplaceRouteRequest request) {
        requireRoute(edit, request.routeTableId(), request.destinationCidrBlock());
        store(
                edit,
                request.routeTableId(),
                List.of(
                        route(
                                edit,
                                request.routeTableId(),
                                request.gatewayId(),
                                request.natGatewayId())));
    }

    private static void create(Edit edit, CreateRouteRequest request) {
        List<Route> existing = edit.model(ROUTE_TABLES, request.routeTableId()).routes();
        if (Ec2Errors.cidr(request.destinationCidrBlock()).prefix() != 0) {
            throw UNSUPPORTED.apply(
                    "Gantry supports only routes with the destination " + IpRange.ANYWHERE);
        }
        List<Route> routes =
                List.of(
                        route(
                                edit,
                                request.routeTableId(),
                                request.gatewayId(),
                                request.natGatewayId()));
        Ec2Errors.require(
                existing.isEmpty() || existing.equals(routes),
                "RouteAlreadyExists",
                "The route identified by " + IpRange.ANYWHERE + " already exists.");
        store(edit, request.routeTableId(), routes);
    }

    private static void requireRoute(Edit edit, String tableId, String destination) {
        Ec2Errors.require(
                !edit.model(ROUTE_TABLES, tableId).routes().isEmpty()
                        && Ec2Errors.cidr(destination).prefix() == 0,
                "InvalidRoute.NotFound",
                "no route with destination-cidr-block "
                        + destination
                        + " in route table "
                        + tableId);
    }

    private static void store(Edit edit, String tableId, List<Route> routes) {
        edit.update(ROUTE_TABLES, tableId, table -> table.toBuilder().routes(routes).build());
    }

    /** As in AWS, GatewayId may name a NAT gateway. */
    private static Route route(
            Edit edit, String tableId, @Nullable String gatewayId, @Nullable String natGatewayId) {
        List<String> targets =
                Stream.concat(Stream.ofNullable(gatewayId), Stream.ofNullable(natGatewayId))
                        .toList();
        Ec2Errors.require(
                targets.size() == 1,
                "InvalidParameterCombination",
                "The request must contain exactly one of GatewayId and NatGatewayId.");
        String target = targets.getFirst();
        String vpcId = edit.model(ROUTE_TABLES, tableId).vpcId();
        boolean nat = natGatewayId != null || target.startsWith("nat-");
        boolean sameVpc =
                nat
                        ? edit.model(NAT_GATEWAYS, target).vpcId().equals(vpcId)
                        : InternetGateways.isAttached(edit.model(INTERNET_GATEWAYS, target), vpcId);
        INVALID.unless(
                sameVpc,
                "route table "
                        + tableId
                        + " and network gateway "
                        + target
                        + " belong to different networks");
        var route = Route.builder().destinationCidrBlock(IpRange.ANYWHERE);
        return (nat ? route.natGatewayId(target) : route.gatewayId(target)).build();
    }

    /** The local routes of the VPC, then the stored ones. */
    static List<Route> render(Scope scope, RouteTable table) {
        return Stream.concat(
                        scope.get(VPCS, table.vpcId()).model().cidrs().stream()
                                .map(
                                        cidr ->
                                                Route.builder()
                                                        .destinationCidrBlock(cidr)
                                                        .gatewayId("local")
                                                        .origin(RouteOrigin.CREATE_ROUTE_TABLE)
                                                        .state(RouteState.ACTIVE)
                                                        .build()),
                        table.routes().stream()
                                .map(
                                        route ->
                                                route.toBuilder()
                                                        .origin(RouteOrigin.CREATE_ROUTE)
                                                        .state(
                                                                Routing.isActive(
                                                                                scope.view(),
                                                                                table.vpcId(),
                                                                                route)
                                                                        ? RouteState.ACTIVE
                                                                        : RouteState.BLACKHOLE)
                                                        .build()))
                .toList();
    }
}
