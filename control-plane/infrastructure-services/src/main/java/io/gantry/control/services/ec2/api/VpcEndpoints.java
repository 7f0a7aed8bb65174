package io.gantry.control.services.ec2.api;

import static io.gantry.control.services.ec2.api.Ec2Errors.UNSUPPORTED;
import static io.gantry.control.services.ec2.api.Ec2Resources.ENDPOINT;
import static io.gantry.control.services.ec2.api.Ec2Resources.onIds;
import static io.gantry.control.services.ec2.core.Ec2State.ENDPOINTS;
import static io.gantry.control.services.ec2.core.Ec2State.GROUPS;
import static io.gantry.control.services.ec2.core.Ec2State.ROUTE_TABLES;
import static io.gantry.control.services.ec2.core.Ec2State.SUBNETS;
import static io.gantry.control.services.ec2.core.Ec2State.VPCS;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.policy.MalformedPolicyException;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.ec2.core.VpcRows;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ec2.model.CreateVpcEndpointRequest;
import software.amazon.awssdk.services.ec2.model.CreateVpcEndpointResponse;
import software.amazon.awssdk.services.ec2.model.DeleteVpcEndpointsRequest;
import software.amazon.awssdk.services.ec2.model.DeleteVpcEndpointsResponse;
import software.amazon.awssdk.services.ec2.model.DescribeVpcEndpointServicesRequest;
import software.amazon.awssdk.services.ec2.model.DescribeVpcEndpointsRequest;
import software.amazon.awssdk.services.ec2.model.DnsOptionsSpecification;
import software.amazon.awssdk.services.ec2.model.IpAddressType;
import software.amazon.awssdk.services.ec2.model.ModifyVpcEndpointRequest;
import software.amazon.awssdk.services.ec2.model.SecurityGroupIdentifier;
import software.amazon.awssdk.services.ec2.model.UnsuccessfulItem;
import software.amazon.awssdk.services.ec2.model.VpcEndpoint;
import software.amazon.awssdk.services.ec2.model.VpcEndpointType;

/**
 * Serves the operations on VPC endpoints. They are only stored: workers pull images, send logs and read secrets outside
 * the task's network.
 */
final class VpcEndpoints {
    private static final int MAX_POLICY_LENGTH = 20_480;
    private static final String SETTINGS = " PolicyDocument PrivateDnsEnabled IpAddressType DnsOptions";

    private static final Listing<VpcEndpoint, VpcEndpoint> LISTING = new Listing<>(
            ENDPOINTS,
            VpcEndpoints::render,
            new Filters<VpcEndpoint>("vpc-endpoint-id", VpcEndpoint::vpcEndpointId, VpcEndpoint::tags)
                    .on("vpc-id", VpcEndpoint::vpcId)
                    .on("service-name", VpcEndpoint::serviceName)
                    .on("vpc-endpoint-state", VpcEndpoint::stateAsString)
                    .on("vpc-endpoint-type", VpcEndpoint::vpcEndpointTypeAsString));

    private VpcEndpoints() {}

    static void serve(Ec2Operations ec2) {
        ec2.creates(
                        CreateVpcEndpointRequest.class,
                        "VpcId! ServiceName! VpcEndpointType RouteTableIds SubnetIds SecurityGroupIds" + SETTINGS,
                        "vpce",
                        VpcEndpoints::create,
                        VpcEndpoints::createResponse)
                .alsoNeeds(onIds("VpcId", "SubnetIds", "RouteTableIds", "SecurityGroupIds"))
                .restricts("PolicyDocument", EndpointPolicies.ACCEPTED)
                .withoutEffect("PrivateDnsEnabled", "DnsOptions", "RouteTableIds", "SubnetIds", "SecurityGroupIds")
                .restricts("IpAddressType", "ipv4")
                .restricts("VpcEndpointType", "Gateway and Interface");
        ec2.writes(
                        ModifyVpcEndpointRequest.class,
                        "VpcEndpointId! ResetPolicy AddRouteTableIds RemoveRouteTableIds AddSubnetIds RemoveSubnetIds AddSecurityGroupIds RemoveSecurityGroupIds"
                                + SETTINGS,
                        VpcEndpoints::modifyVpcEndpoint)
                .on(ENDPOINT)
                .restricts("PolicyDocument", EndpointPolicies.ACCEPTED)
                .withoutEffect(
                        "PrivateDnsEnabled",
                        "DnsOptions",
                        "AddRouteTableIds",
                        "RemoveRouteTableIds",
                        "AddSubnetIds",
                        "RemoveSubnetIds",
                        "AddSecurityGroupIds",
                        "RemoveSecurityGroupIds")
                .restricts("IpAddressType", "ipv4");
        ec2.writes(
                        DeleteVpcEndpointsRequest.class,
                        "VpcEndpointIds!",
                        VpcEndpoints::delete,
                        (_, missing) -> deleteResponse(missing))
                .on(ENDPOINT);
        ec2.reads(DescribeVpcEndpointServicesRequest.class, "ServiceNames", EndpointServices::describe);
        ec2.lists(DescribeVpcEndpointsRequest.class, "VpcEndpointIds", LISTING, "VpcEndpoints");
    }

    private static CreateVpcEndpointResponse createResponse(Scope scope, String id) {
        return CreateVpcEndpointResponse.builder()
                .vpcEndpoint(LISTING.one(scope, id))
                .build();
    }

    private static DeleteVpcEndpointsResponse deleteResponse(List<String> missing) {
        return DeleteVpcEndpointsResponse.builder()
                .unsuccessful(missing.stream().map(VpcEndpoints::notFound).toList())
                .build();
    }

    private static void modifyVpcEndpoint(Edit edit, ModifyVpcEndpointRequest request) {
        edit.put(modified(edit, edit.scope().get(ENDPOINTS, request.vpcEndpointId()), request));
    }

    private static void create(Edit edit, CreateVpcEndpointRequest request, String id) {
        String vpcId = edit.scope().get(VPCS, request.vpcId()).id();
        VpcEndpointType type = Objects.requireNonNullElse(request.vpcEndpointType(), VpcEndpointType.GATEWAY);
        if (type != VpcEndpointType.GATEWAY && type != VpcEndpointType.INTERFACE) {
            throw UNSUPPORTED.apply("Gantry supports only endpoints of type Gateway and Interface.");
        }
        Ec2Errors.require(
                request.serviceName().matches("[a-zA-Z0-9._-]{1,255}"),
                "InvalidServiceName",
                "The service name is not valid.");
        boolean isInterface = type == VpcEndpointType.INTERFACE;
        var empty = VpcEndpoint.builder()
                .vpcId(vpcId)
                .serviceName(request.serviceName())
                .vpcEndpointType(type)
                .privateDnsEnabled(isInterface)
                .build();
        var settings = ModifyVpcEndpointRequest.builder()
                .addRouteTableIds(request.routeTableIds())
                .addSubnetIds(request.subnetIds())
                .addSecurityGroupIds(
                        isInterface && request.securityGroupIds().isEmpty()
                                ? List.of(VpcRows.defaultGroupId(vpcId))
                                : request.securityGroupIds())
                .policyDocument(request.policyDocument())
                .privateDnsEnabled(request.privateDnsEnabled())
                .ipAddressType(request.ipAddressTypeAsString())
                .dnsOptions(request.dnsOptions())
                .build();
        edit.create(modified(edit, Resource.of(id, empty), settings));
    }

    private static Resource<VpcEndpoint> modified(
            Edit edit, Resource<VpcEndpoint> row, ModifyVpcEndpointRequest request) {
        VpcEndpoint old = row.model();
        List<String> tables =
                changed(existingTables(edit.scope(), old), request.addRouteTableIds(), request.removeRouteTableIds());
        List<String> subnets = changed(old.subnetIds(), request.addSubnetIds(), request.removeSubnetIds());
        List<String> groups = changed(
                old.groups().stream().map(SecurityGroupIdentifier::groupId).toList(),
                request.addSecurityGroupIds(),
                request.removeSecurityGroupIds());
        Stream<String> vpcs = Stream.of(
                        tables.stream().map(id -> edit.model(ROUTE_TABLES, id).vpcId()),
                        subnets.stream().map(id -> edit.model(SUBNETS, id).vpcId()),
                        groups.stream().map(id -> edit.model(GROUPS, id).vpcId()))
                .flatMap(ids -> ids);
        Ec2Errors.require(
                vpcs.allMatch(old.vpcId()::equals),
                "InvalidParameter",
                "Route tables, subnets and security groups must belong to " + old.vpcId());
        var endpoint = withSettings(old, request)
                .routeTableIds(tables)
                .subnetIds(subnets)
                .groups(groups.stream()
                        .map(id -> SecurityGroupIdentifier.builder()
                                .groupId(id)
                                .groupName(edit.model(GROUPS, id).groupName())
                                .build())
                        .toList());
        var references = new ArrayList<>(List.of(VPCS.reference(old.vpcId())));
        subnets.forEach(id -> references.add(SUBNETS.reference(id)));
        groups.forEach(id -> references.add(GROUPS.reference(id)));
        return row.withModel(endpoint.build()).withReferences(references);
    }

    private static VpcEndpoint.Builder withSettings(VpcEndpoint old, ModifyVpcEndpointRequest request) {
        if (request.ipAddressType() != null && request.ipAddressType() != IpAddressType.IPV4) {
            throw UNSUPPORTED.apply("Gantry supports only IPv4.");
        }
        var endpoint = old.toBuilder()
                .privateDnsEnabled(Objects.requireNonNullElse(request.privateDnsEnabled(), old.privateDnsEnabled()));
        if (request.policyDocument() != null || Objects.equals(request.resetPolicy(), true)) {
            Ec2Errors.require(
                    Objects.toString(request.policyDocument(), "").length() <= MAX_POLICY_LENGTH,
                    "InvalidPolicyDocument",
                    "A policy can have at most " + MAX_POLICY_LENGTH + " characters.");
            try {
                if (request.policyDocument() != null
                        && !request.policyDocument().isEmpty()) {
                    EndpointPolicies.validate(request.policyDocument());
                }
            } catch (MalformedPolicyException rejected) {
                throw AwsErrors.of("InvalidPolicyDocument", String.valueOf(rejected.getMessage()));
            }
            endpoint.policyDocument(request.policyDocument());
        }
        DnsOptionsSpecification dns = request.dnsOptions();
        return dns == null
                ? endpoint
                : endpoint.dnsOptions(options -> options.dnsRecordIpType(dns.dnsRecordIpTypeAsString())
                        .privateDnsOnlyForInboundResolverEndpoint(dns.privateDnsOnlyForInboundResolverEndpoint()));
    }

    private static List<String> changed(List<String> ids, List<String> added, List<String> removed) {
        var all = new TreeSet<>(ids);
        all.addAll(added);
        removed.forEach(all::remove);
        return List.copyOf(all);
    }

    private static List<String> existingTables(Scope scope, VpcEndpoint endpoint) {
        return Edit.minus(endpoint.routeTableIds(), id -> ROUTE_TABLES.find(scope.view(), id) == null);
    }

    private static void delete(Edit edit, DeleteVpcEndpointsRequest request) {
        for (String id : request.vpcEndpointIds()) {
            if (ENDPOINTS.find(edit.scope().view(), id) == null) {
                edit.result(id);
            } else {
                edit.delete(ENDPOINTS, id);
            }
        }
    }

    private static UnsuccessfulItem notFound(String id) {
        return UnsuccessfulItem.builder()
                .resourceId(id)
                .error(error -> error.code("InvalidVpcEndpoint.NotFound")
                        .message(ENDPOINTS.notFound(id).message()))
                .build();
    }

    private static VpcEndpoint render(Scope scope, Resource<VpcEndpoint> row) {
        return row.model().toBuilder()
                .vpcEndpointId(row.id())
                .ownerId(scope.account())
                .state("available")
                .requesterManaged(false)
                .ipAddressType(IpAddressType.IPV4)
                .serviceRegion(scope.region())
                .routeTableIds(existingTables(scope, row.model()))
                .creationTimestamp(Instant.ofEpochMilli(row.createdAtMillis()))
                .tags(Tags.of(row))
                .build();
    }
}
