package io.gantry.control.services.ec2.api;

import static io.gantry.control.services.ec2.api.Ec2Errors.INVALID;
import static io.gantry.control.services.ec2.api.Ec2Resources.ROUTE_TABLE;
import static io.gantry.control.services.ec2.api.Ec2Resources.SUBNET;
import static io.gantry.control.services.ec2.api.Ec2Resources.byAssociation;
import static io.gantry.control.services.ec2.api.Ec2Resources.onIds;
import static io.gantry.control.services.ec2.core.Ec2State.ROUTE_TABLES;
import static io.gantry.control.services.ec2.core.Ec2State.SUBNETS;
import static io.gantry.control.services.ec2.core.Ec2State.VPCS;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.ec2.core.VpcRows;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ec2.model.AssociateRouteTableRequest;
import software.amazon.awssdk.services.ec2.model.AssociateRouteTableResponse;
import software.amazon.awssdk.services.ec2.model.CreateRouteTableRequest;
import software.amazon.awssdk.services.ec2.model.CreateRouteTableResponse;
import software.amazon.awssdk.services.ec2.model.DeleteRouteTableRequest;
import software.amazon.awssdk.services.ec2.model.DescribeRouteTablesRequest;
import software.amazon.awssdk.services.ec2.model.DisassociateRouteTableRequest;
import software.amazon.awssdk.services.ec2.model.ReplaceRouteTableAssociationRequest;
import software.amazon.awssdk.services.ec2.model.ReplaceRouteTableAssociationResponse;
import software.amazon.awssdk.services.ec2.model.Route;
import software.amazon.awssdk.services.ec2.model.RouteTable;
import software.amazon.awssdk.services.ec2.model.RouteTableAssociation;
import software.amazon.awssdk.services.ec2.model.RouteTableAssociationState;
import software.amazon.awssdk.services.ec2.model.RouteTableAssociationStateCode;

/** Serves the operations on route tables and their associations. */
final class RouteTables {
    private static final RouteTableAssociationState ASSOCIATED = RouteTableAssociationState.builder()
            .state(RouteTableAssociationStateCode.ASSOCIATED)
            .build();

    private static final Listing<RouteTable, RouteTable> LISTING = new Listing<>(
            ROUTE_TABLES,
            RouteTables::render,
            new Filters<RouteTable>("route-table-id", RouteTable::routeTableId, RouteTable::tags)
                    .on("vpc-id", RouteTable::vpcId)
                    .on("owner-id", RouteTable::ownerId)
                    .any("association.main", RouteTable::associations, RouteTableAssociation::main)
                    .any("association.subnet-id", RouteTable::associations, RouteTableAssociation::subnetId)
                    .any("association.route-table-id", RouteTable::associations, RouteTableAssociation::routeTableId)
                    .any(
                            "association.route-table-association-id",
                            RouteTable::associations,
                            RouteTableAssociation::routeTableAssociationId)
                    .any("route.destination-cidr-block", RouteTable::routes, Route::destinationCidrBlock)
                    .any("route.gateway-id", RouteTable::routes, Route::gatewayId)
                    .any("route.nat-gateway-id", RouteTable::routes, Route::natGatewayId)
                    .any("route.state", RouteTable::routes, Route::stateAsString));

    private RouteTables() {}

    static void serve(Ec2Operations ec2) {
        ec2.creates(
                        CreateRouteTableRequest.class,
                        "VpcId!",
                        "rtb",
                        RouteTables::createRouteTable,
                        (scope, id) -> CreateRouteTableResponse.builder()
                                .routeTable(LISTING.one(scope, id))
                                .build())
                .alsoNeeds(onIds("VpcId"));
        ec2.writes(DeleteRouteTableRequest.class, "RouteTableId!", RouteTables::delete)
                .on(ROUTE_TABLE);
        ec2.lists(DescribeRouteTablesRequest.class, "RouteTableIds", LISTING, "RouteTables");
        ec2.writes(
                        AssociateRouteTableRequest.class,
                        "RouteTableId! SubnetId!",
                        RouteTables::associate,
                        (_, ids) -> associateRouteTableResponse(ids))
                .on(ROUTE_TABLE)
                .on(SUBNET);
        ec2.writes(DisassociateRouteTableRequest.class, "AssociationId!", RouteTables::disassociateRouteTable)
                .on(ROUTE_TABLE, byAssociation(ROUTE_TABLE, RouteTables::associationIds));
        ec2.writes(
                        ReplaceRouteTableAssociationRequest.class,
                        "AssociationId! RouteTableId!",
                        RouteTables::replaceRouteTableAssociation,
                        (_, ids) -> replaceRouteTableAssociationResponse(ids))
                .on(ROUTE_TABLE)
                .on(ROUTE_TABLE, byAssociation(ROUTE_TABLE, RouteTables::associationIds));
    }

    private static void createRouteTable(Edit edit, CreateRouteTableRequest request, String id) {
        edit.create(VpcRows.inVpc(
                edit.scope().get(VPCS, request.vpcId()).id(),
                id,
                RouteTable.builder().vpcId(request.vpcId()).build()));
    }

    private static SdkPojo associateRouteTableResponse(List<String> ids) {
        return AssociateRouteTableResponse.builder()
                .associationId(ids.getFirst())
                .associationState(ASSOCIATED)
                .build();
    }

    private static void disassociateRouteTable(Edit edit, DisassociateRouteTableRequest request) {
        Association old = find(edit.scope(), request.associationId());
        INVALID.unless(!old.link().main(), "The main route table cannot be disassociated.");
        disassociate(edit, old.vpcId(), old.link()::equals);
    }

    private static SdkPojo replaceRouteTableAssociationResponse(List<String> ids) {
        return ReplaceRouteTableAssociationResponse.builder()
                .newAssociationId(ids.getFirst())
                .associationState(ASSOCIATED)
                .build();
    }

    private static void replaceRouteTableAssociation(Edit edit, ReplaceRouteTableAssociationRequest request) {
        Association old = find(edit.scope(), request.associationId());
        disassociate(edit, old.vpcId(), old.link()::equals);
        add(edit, request.routeTableId(), old.vpcId(), old.link().toBuilder());
    }

    private static void delete(Edit edit, DeleteRouteTableRequest request) {
        String id = request.routeTableId();
        Ec2Errors.require(
                edit.model(ROUTE_TABLES, id).associations().isEmpty(),
                "DependencyViolation",
                "The routeTable '" + id + "' has dependencies and cannot be deleted.");
        edit.delete(ROUTE_TABLES, id);
    }

    private static void associate(Edit edit, AssociateRouteTableRequest request) {
        String vpcId = edit.model(SUBNETS, request.subnetId()).vpcId();
        for (Resource<RouteTable> table :
                edit.scope().inVpc(ROUTE_TABLES, vpcId).toList()) {
            for (RouteTableAssociation link : table.model().associations()) {
                if (request.subnetId().equals(link.subnetId())) {
                    Ec2Errors.require(
                            table.id().equals(request.routeTableId()),
                            "Resource.AlreadyAssociated",
                            "The subnet is already associated with route table " + table.id());
                    edit.result(link.routeTableAssociationId());
                    return;
                }
            }
        }
        add(
                edit,
                request.routeTableId(),
                vpcId,
                RouteTableAssociation.builder().main(false).subnetId(request.subnetId()));
    }

    private static void add(Edit edit, String tableId, String vpcId, RouteTableAssociation.Builder link) {
        INVALID.unless(
                edit.model(ROUTE_TABLES, tableId).vpcId().equals(vpcId),
                "Route table " + tableId + " does not belong to " + vpcId);
        RouteTableAssociation added =
                link.routeTableAssociationId(edit.newId("rtbassoc")).build();
        edit.update(
                ROUTE_TABLES,
                tableId,
                table -> table.toBuilder()
                        .associations(Edit.plus(table.associations(), added))
                        .build());
    }

    /** Removes the matching associations from the tables of a VPC. */
    static void disassociate(Edit edit, String vpcId, Predicate<RouteTableAssociation> matching) {
        edit.scope()
                .inVpc(ROUTE_TABLES, vpcId)
                .filter(row -> row.model().associations().stream().anyMatch(matching))
                .forEach(row -> edit.update(
                        ROUTE_TABLES,
                        row.id(),
                        table -> table.toBuilder()
                                .associations(Edit.minus(table.associations(), matching))
                                .build()));
    }

    private record Association(String vpcId, RouteTableAssociation link) {}

    private static Association find(Scope scope, String id) {
        return scope.all(ROUTE_TABLES)
                .map(Resource::model)
                .flatMap(table -> table.associations().stream().map(link -> new Association(table.vpcId(), link)))
                .filter(each -> each.link().routeTableAssociationId().equals(id))
                .findFirst()
                .orElseThrow(() -> AwsErrors.of(
                        "InvalidAssociationID.NotFound", "The association ID '" + id + "' does not exist"));
    }

    private static RouteTable render(Scope scope, Resource<RouteTable> row) {
        return row.model().toBuilder()
                .routeTableId(row.id())
                .ownerId(scope.account())
                .routes(Routes.render(scope, row.model()))
                .propagatingVgws(List.of())
                .associations(row.model().associations().stream()
                        .map(link -> link.toBuilder()
                                .routeTableId(row.id())
                                .associationState(ASSOCIATED)
                                .build())
                        .toList())
                .tags(Tags.of(row))
                .build();
    }

    private static Stream<String> associationIds(Resource<RouteTable> row) {
        return row.model().associations().stream().map(RouteTableAssociation::routeTableAssociationId);
    }
}
