package io.gantry.control.services.cloudformation.drift;

import io.gantry.control.services.cloudformation.core.PhysicalResource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import software.amazon.awssdk.services.ec2.model.DescribeInternetGatewaysRequest;
import software.amazon.awssdk.services.ec2.model.DescribeRouteTablesRequest;
import software.amazon.awssdk.services.ec2.model.DescribeVpcAttributeRequest;
import software.amazon.awssdk.services.ec2.model.Filter;
import tools.jackson.databind.JsonNode;

/** Compares VPCs, subnets, gateways and routes. */
final class NetworkDrift {
    private NetworkDrift() {}

    static Map<String, Consumer<Comparison>> rules() {
        return Map.of(
                "EC2::VPC", NetworkDrift::vpc,
                "EC2::Subnet", NetworkDrift::subnet,
                "EC2::InternetGateway", check -> tagged(check, gateway(check, check.id())),
                "EC2::VPCGatewayAttachment", NetworkDrift::attachment,
                "EC2::RouteTable", NetworkDrift::table,
                "EC2::Route", NetworkDrift::route,
                "EC2::SubnetRouteTableAssociation", NetworkDrift::association);
    }

    private static void tagged(Comparison check, JsonNode model) {
        check.tags(model.path("Tags"));
        check.members(model);
    }

    private static void vpc(Comparison check) {
        tagged(check, check.model());
        for (String name : List.of("EnableDnsSupport", "EnableDnsHostnames")) {
            if (check.expected().has(name)) {
                var request =
                        DescribeVpcAttributeRequest.builder().vpcId(check.id()).attribute('e' + name.substring(1));
                check.member(name, null, check.read(request).path(name).path("Value"));
            }
        }
    }

    private static void subnet(Comparison check) {
        JsonNode subnet = check.model();
        check.member("MapPublicIpOnLaunch", false, subnet.path("MapPublicIpOnLaunch"));
        tagged(check, subnet);
    }

    private static JsonNode gateway(Comparison check, String id) {
        return check.require(DescribeInternetGatewaysRequest.builder().internetGatewayIds(id), "/InternetGateways/0");
    }

    private static void attachment(Comparison check) {
        JsonNode gateway = gateway(check, check.expected().required("InternetGatewayId"));
        check.members(gateway);
        check.members(find(gateway.path("Attachments"), _ -> true));
    }

    private static JsonNode tableOf(Comparison check, String id) {
        return check.require(DescribeRouteTablesRequest.builder().routeTableIds(id), "/RouteTables/0");
    }

    /** A route that no stack has added changes what the table's subnets reach. */
    private static void table(Comparison check) {
        JsonNode table = tableOf(check, check.id());
        tagged(check, table);
        Set<String> managed =
                check.managed().of("AWS::EC2::Route").map(PhysicalResource::id).collect(Collectors.toSet());
        check.exactly(
                "Routes",
                List.of(),
                table.path("Routes")
                        .valueStream()
                        .filter(route -> !route.path("GatewayId").asString("").matches("local|vpce-.*"))
                        .map(NetworkDrift::destination)
                        .filter(destination -> !managed.contains(check.id() + '|' + destination))
                        .toList());
    }

    private static String destination(JsonNode route) {
        return route.path("DestinationCidrBlock").asString("")
                + route.path("DestinationIpv6CidrBlock").asString("");
    }

    private static void route(Comparison check) {
        JsonNode table = tableOf(check, check.expected().required("RouteTableId"));
        check.ignore("RouteTableId");
        check.members(find(table.path("Routes"), route -> check.id().endsWith('|' + destination(route))));
    }

    private static void association(Comparison check) {
        String subnet = check.expected().required("SubnetId");
        var request = DescribeRouteTablesRequest.builder()
                .filters(Filter.builder()
                        .name("association.subnet-id")
                        .values(subnet)
                        .build());
        check.members(find(
                check.require(request, "/RouteTables/0/Associations"),
                each -> each.path("SubnetId").asString("").equals(subnet)));
    }

    private static JsonNode find(JsonNode list, Predicate<JsonNode> wanted) {
        return list.valueStream().filter(wanted).findFirst().orElseThrow(Comparison.DeletedException::new);
    }
}
