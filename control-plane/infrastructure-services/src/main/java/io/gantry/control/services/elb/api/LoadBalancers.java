package io.gantry.control.services.elb.api;

import static io.gantry.control.services.elb.api.ElbRequests.INVALID;
import static io.gantry.control.services.elb.api.ElbRequests.PAGING;
import static io.gantry.control.services.elb.api.ElbResources.BALANCER;
import static io.gantry.control.services.elb.api.ElbResources.TAGS;
import static io.gantry.control.services.elb.core.ElbState.BALANCERS;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ec2.core.DefaultVpc;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ec2.core.VpcRows;
import io.gantry.control.services.elb.core.BalancerNames;
import io.gantry.control.services.elb.core.BalancerNodes;
import io.gantry.control.services.elb.core.ElbCommands;
import io.gantry.control.services.elb.core.ElbState.BalancerRow;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ec2.model.Subnet;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.AvailabilityZone;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateLoadBalancerRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateLoadBalancerResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DeleteLoadBalancerRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeCapacityReservationRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeCapacityReservationResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeLoadBalancersRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeLoadBalancersResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancer;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancerSchemeEnum;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancerTypeEnum;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.SetIpAddressTypeRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.SetIpAddressTypeResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.SetSecurityGroupsRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.SetSecurityGroupsResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.SetSubnetsRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.SetSubnetsResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.SubnetMapping;

/** Serves load balancers, their subnets and their security groups. */
final class LoadBalancers {
    /** Alias records name a zone together with the balancer; all balancers have this one. */
    private static final String HOSTED_ZONE_ID = "ZGANTRYELB0000";

    private static final int MAX_SECURITY_GROUPS = 5;

    private LoadBalancers() {}

    static void declare(ServiceApi service, @Nullable String dnsDomain) {
        service.write(CreateLoadBalancerRequest.class, (context, request) -> create(context, request, dnsDomain))
                .creates(BALANCER, request -> namePrefix(request) + '*')
                .rejects("CustomerOwnedIpv4Pool", "IpamPools")
                .restricts("Type", "application and network")
                .restricts("IpAddressType", "`ipv4`, `dualstack`")
                .restricts("EnablePrefixForIpv6SourceNat", "off")
                .restricts("SubnetMappings", "SubnetId");
        service.read(DescribeLoadBalancersRequest.class, LoadBalancers::describe);
        service.writeVoid(DeleteLoadBalancerRequest.class, LoadBalancers::delete)
                .on(BALANCER);
        service.write(SetSubnetsRequest.class, LoadBalancers::setSubnets)
                .on(BALANCER)
                .restricts("IpAddressType", "`ipv4`, `dualstack`")
                .restricts("EnablePrefixForIpv6SourceNat", "off")
                .restricts("SubnetMappings", "SubnetId");
        service.write(SetSecurityGroupsRequest.class, LoadBalancers::setSecurityGroups)
                .on(BALANCER)
                .restricts("EnforceSecurityGroupInboundRulesOnPrivateLinkTraffic", "on");
        service.write(SetIpAddressTypeRequest.class, LoadBalancers::setIpAddressType)
                .on(BALANCER)
                .restricts("IpAddressType", "`ipv4`, `dualstack`");
        service.read(DescribeCapacityReservationRequest.class, LoadBalancers::describeCapacity);
    }

    private static CreateLoadBalancerResponse create(
            RequestContext context, CreateLoadBalancerRequest request, @Nullable String dnsDomain) {
        LoadBalancer wanted = requested(DefaultVpc.include(context.state()), request);
        Resource<BalancerRow> row = BALANCERS.findByName(context.state(), request.name());
        if (row == null || !sameSettings(row.model().balancer(), wanted)) {
            String arn = BALANCER.arn(context.region(), namePrefix(request) + ElbRequests.newId(context));
            String dnsName = dnsDomain == null ? null : BalancerNames.of(request.name(), arn, dnsDomain);
            var model = new BalancerRow(
                    wanted.toBuilder().loadBalancerArn(arn).dnsName(dnsName).build(), Map.of());
            row = ElbRequests.put(context, () -> Resource.of(arn, model).withTags(TAGS.validate(request, "Tags")));
        }
        return CreateLoadBalancerResponse.builder()
                .loadBalancers(described(context, row))
                .build();
    }

    /** The name in a new balancer's ARN, up to its id. */
    private static String namePrefix(CreateLoadBalancerRequest request) {
        return "%s/%s/".formatted(request.type() == LoadBalancerTypeEnum.NETWORK ? "net" : "app", request.name());
    }

    private static LoadBalancer requested(View vpcs, CreateLoadBalancerRequest request) {
        ElbRequests.validateName("load balancer", request.name());
        INVALID.unless(!request.name().startsWith("internal-"), "The load balancer name cannot begin with 'internal-'");

        ElbRequests.requireDefault(
                "EnablePrefixForIpv6SourceNat", request.enablePrefixForIpv6SourceNatAsString(), "off");
        String type = Objects.requireNonNullElse(request.typeAsString(), "application");
        if (!Set.of("application", "network").contains(type)) {
            throw ElbRequests.unsupported("load balancers of type '%s'".formatted(type));
        }
        if (request.scheme() == LoadBalancerSchemeEnum.UNKNOWN_TO_SDK_VERSION) {
            throw AwsErrors.of("InvalidScheme", "The scheme must be 'internet-facing' or 'internal'");
        }
        boolean application = type.equals("application");
        List<Subnet> subnets = subnets(vpcs, application, request.subnets(), request.subnetMappings());
        String vpcId = subnets.getFirst().vpcId();
        List<String> groups = application && request.securityGroups().isEmpty()
                ? List.of(VpcRows.defaultGroupId(vpcId))
                : securityGroups(vpcs, vpcId, request.securityGroups());
        return LoadBalancer.builder()
                .loadBalancerName(request.name())
                .type(type)
                .scheme(Objects.requireNonNullElse(request.schemeAsString(), "internet-facing"))
                .vpcId(vpcId)
                .availabilityZones(zones(subnets))
                .securityGroups(groups)
                .ipAddressType(addressType(request, "ipv4"))
                .build();
    }

    private static boolean sameSettings(LoadBalancer one, LoadBalancer other) {
        return one.type() == other.type()
                && one.scheme() == other.scheme()
                && Set.copyOf(one.availabilityZones()).equals(Set.copyOf(other.availabilityZones()))
                && Set.copyOf(one.securityGroups()).equals(Set.copyOf(other.securityGroups()));
    }

    private static List<Subnet> subnets(
            View vpcs, boolean application, List<String> ids, List<SubnetMapping> mappings) {
        INVALID.unless(
                ids.isEmpty() || mappings.isEmpty(), "You can specify either subnets or subnet mappings, not both");
        mappings.forEach(mapping -> ElbRequests.rejectMembers(
                mapping, "AllocationId", "PrivateIPv4Address", "IPv6Address", "SourceNatIpv6Prefix"));
        List<Subnet> subnets = (ids.isEmpty()
                        ? mappings.stream().map(mapping -> String.valueOf(mapping.subnetId()))
                        : ids.stream())
                .distinct()
                .map(id -> subnet(vpcs, id))
                .toList();
        INVALID.unless(
                !application || subnets.size() >= 2,
                "At least two subnets in two different Availability Zones must be specified");
        INVALID.unless(!subnets.isEmpty(), "At least one subnet must be specified");
        requireOneVpc(subnets, subnets.getFirst().vpcId());
        if (subnets.stream().map(Subnet::availabilityZone).distinct().count() < subnets.size()) {
            throw AwsErrors.of(
                    "InvalidConfigurationRequest",
                    "A load balancer cannot be attached to multiple subnets in the same Availability Zone");
        }
        return subnets;
    }

    private static Subnet subnet(View vpcs, String id) {
        Resource<Subnet> row = Ec2State.SUBNETS.find(vpcs, id);
        if (row == null) {
            throw AwsErrors.of("SubnetNotFound", "The subnet ID '%s' is not valid".formatted(id));
        }
        return row.model().toBuilder().subnetId(id).build();
    }

    private static void requireOneVpc(List<Subnet> subnets, String vpcId) {
        if (!subnets.stream().allMatch(subnet -> subnet.vpcId().equals(vpcId))) {
            throw AwsErrors.of("InvalidConfigurationRequest", "The subnets must all be in VPC '%s'".formatted(vpcId));
        }
    }

    private static List<AvailabilityZone> zones(List<Subnet> subnets) {
        return subnets.stream()
                .map(subnet -> AvailabilityZone.builder()
                        .subnetId(subnet.subnetId())
                        .zoneName(subnet.availabilityZone())
                        .build())
                .toList();
    }

    private static List<String> securityGroups(View vpcs, String vpcId, List<String> ids) {
        INVALID.unless(
                ids.size() <= MAX_SECURITY_GROUPS,
                "A load balancer can have %d security groups".formatted(MAX_SECURITY_GROUPS));
        for (String id : ids) {
            var group = Ec2State.GROUPS.find(vpcs, id);
            if (group == null || !group.model().vpcId().equals(vpcId)) {
                throw AwsErrors.of(
                        "InvalidSecurityGroup", "Security group '%s' does not exist in VPC '%s'".formatted(id, vpcId));
            }
        }
        return ids.stream().distinct().toList();
    }

    private static LoadBalancer described(RequestContext context, Resource<BalancerRow> row) {
        return row.model().balancer().toBuilder()
                .createdTime(Instant.ofEpochMilli(row.createdAtMillis()))
                .canonicalHostedZoneId(HOSTED_ZONE_ID)
                .state(BalancerNodes.state(context.state(), row.id()))
                .build();
    }

    private static DescribeLoadBalancersResponse describe(
            RequestContext context, DescribeLoadBalancersRequest request) {
        var page = PAGING.page(
                request,
                ElbRequests.select(context, BALANCER, BALANCERS, request.loadBalancerArns(), request.names()),
                Resource::id);
        return DescribeLoadBalancersResponse.builder()
                .loadBalancers(page.map(row -> described(context, row)))
                .nextMarker(page.nextToken())
                .build();
    }

    private static void delete(RequestContext context, DeleteLoadBalancerRequest request) {
        if (BALANCER.find(context.scope(), ElbRequests.validArn(BALANCER, request.loadBalancerArn())) != null) {
            context.commit(new ElbCommands.DeleteBalancer(request.loadBalancerArn()));
        }
    }

    private static LoadBalancer update(RequestContext context, String arn, UnaryOperator<LoadBalancer> change) {
        return ElbRequests.put(context, () -> {
                    Resource<BalancerRow> row = BALANCER.get(context.scope(), arn);
                    return row.withModel(new BalancerRow(
                            change.apply(row.model().balancer()), row.model().attributes()));
                })
                .model()
                .balancer();
    }

    private static SetSubnetsResponse setSubnets(RequestContext context, SetSubnetsRequest request) {

        ElbRequests.requireDefault(
                "EnablePrefixForIpv6SourceNat", request.enablePrefixForIpv6SourceNatAsString(), "off");
        LoadBalancer changed = update(context, request.loadBalancerArn(), old -> {
            List<Subnet> subnets = subnets(
                    DefaultVpc.include(context.state()),
                    old.type() == LoadBalancerTypeEnum.APPLICATION,
                    request.subnets(),
                    request.subnetMappings());
            requireOneVpc(subnets, old.vpcId());
            return old.toBuilder()
                    .availabilityZones(zones(subnets))
                    .ipAddressType(addressType(request, old.ipAddressTypeAsString()))
                    .build();
        });
        return SetSubnetsResponse.builder()
                .availabilityZones(changed.availabilityZones())
                .ipAddressType(changed.ipAddressType())
                .build();
    }

    private static SetSecurityGroupsResponse setSecurityGroups(
            RequestContext context, SetSecurityGroupsRequest request) {
        ElbRequests.requireDefault(
                "EnforceSecurityGroupInboundRulesOnPrivateLinkTraffic",
                request.enforceSecurityGroupInboundRulesOnPrivateLinkTrafficAsString(),
                "on");
        INVALID.unless(!request.securityGroups().isEmpty(), "A security group must be specified");
        LoadBalancer changed = update(context, request.loadBalancerArn(), old -> {
            if (old.securityGroups().isEmpty()) {
                throw AwsErrors.of(
                        "InvalidConfigurationRequest",
                        "You cannot set security groups on a Network Load Balancer that was created without any");
            }
            return old.toBuilder()
                    .securityGroups(
                            securityGroups(DefaultVpc.include(context.state()), old.vpcId(), request.securityGroups()))
                    .build();
        });
        return SetSecurityGroupsResponse.builder()
                .securityGroupIds(changed.securityGroups())
                .build();
    }

    private static SetIpAddressTypeResponse setIpAddressType(RequestContext context, SetIpAddressTypeRequest request) {
        LoadBalancer changed = update(
                context,
                request.loadBalancerArn(),
                old -> old.toBuilder()
                        .ipAddressType(addressType(request, old.ipAddressTypeAsString()))
                        .build());
        return SetIpAddressTypeResponse.builder()
                .ipAddressType(changed.ipAddressType())
                .build();
    }

    /** Capacity cannot be reserved, so no balancer has a reservation. */
    private static DescribeCapacityReservationResponse describeCapacity(
            RequestContext context, DescribeCapacityReservationRequest request) {
        BALANCER.get(context, request);
        return DescribeCapacityReservationResponse.builder()
                .capacityReservationState(List.of())
                .build();
    }

    private static String addressType(SdkPojo request, String otherwise) {
        String type = RequestMembers.texts(request, "IpAddressType").stream()
                .findFirst()
                .orElse(otherwise);
        if (!type.equals("ipv4") && !type.equals("dualstack")) {
            throw ElbRequests.unsupported("IpAddressType '%s'".formatted(type));
        }
        return type;
    }
}
