package io.gantry.control.services.cloudformation.types.elb;

import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import io.gantry.control.services.ec2.core.VpcRows;
import io.gantry.control.services.elb.core.Attributes;
import java.util.List;
import java.util.Optional;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateLoadBalancerRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateLoadBalancerResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DeleteLoadBalancerRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeLoadBalancersRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeLoadBalancersResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancer;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancerTypeEnum;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.ModifyLoadBalancerAttributesRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.SetSecurityGroupsRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.SetSubnetsRequest;

/** Declares load balancers. */
final class LoadBalancerType {
    private static final String ATTRIBUTES = "LoadBalancerAttributes";
    private static final String ENFORCE = "EnforceSecurityGroupInboundRulesOnPrivateLinkTraffic";

    private LoadBalancerType() {}

    static ResourceHandler handler() {
        return ElbSteps.declare(
                        "LoadBalancer",
                        LoadBalancerType::findExisting,
                        LoadBalancerType::create,
                        LoadBalancerType::configure,
                        arn -> DeleteLoadBalancerRequest.builder().loadBalancerArn(arn))
                .model(CreateLoadBalancerRequest::builder)
                .name("Name", 32)
                .tags("Tags")
                .properties(ATTRIBUTES)
                .withoutEffect(ENFORCE, "EnableCapacityReservationProvisionStabilize", "MinimumLoadBalancerCapacity")
                .unsupported("Ipv4IpamPoolId")
                .build();
    }

    private static Optional<String> findExisting(ResourceContext context) {
        return Optional.of(context.properties().required("Name"))
                .filter(name -> context.callIgnoring(
                        DescribeLoadBalancersRequest.builder().names(name), "LoadBalancerNotFound"));
    }

    private static String create(ResourceContext context) {
        return context.call(context.request(CreateLoadBalancerRequest.builder()), CreateLoadBalancerResponse.class)
                .loadBalancers()
                .getFirst()
                .loadBalancerArn();
    }

    private static void configure(ResourceContext context) {
        if (context.isUpdate()
                && context.changed("Subnets", "SubnetMappings", "IpAddressType", "EnablePrefixForIpv6SourceNat")) {
            context.call(context.request(SetSubnetsRequest.builder()).loadBalancerArn(context.id()));
        }
        if (context.isUpdate() && context.changed("SecurityGroups")) {
            List<String> groups = context.properties().texts("SecurityGroups");
            LoadBalancer balancer = describe(context);
            if (groups.isEmpty() && balancer.type() == LoadBalancerTypeEnum.APPLICATION) {
                groups = List.of(VpcRows.defaultGroupId(balancer.vpcId()));
            }
            if (!groups.equals(balancer.securityGroups())) {
                context.call(SetSecurityGroupsRequest.builder()
                        .loadBalancerArn(context.id())
                        .securityGroups(groups));
            }
        }
        if (context.changed(ATTRIBUTES)) {
            ElbSteps.attributes(
                    context,
                    ATTRIBUTES,
                    () -> Attributes.of(describe(context)),
                    ModifyLoadBalancerAttributesRequest.builder().loadBalancerArn(context.id()));
        }
        ElbSteps.tags(context);
        setAttributes(context);
    }

    private static void setAttributes(ResourceContext context) {
        LoadBalancer balancer = describe(context);
        context.setAttribute("LoadBalancerName", balancer.loadBalancerName());
        context.setAttribute(
                "LoadBalancerFullName", context.id().substring(context.id().indexOf('/') + 1));
        context.setAttribute("DNSName", balancer.dnsName());
        context.setAttribute("CanonicalHostedZoneID", balancer.canonicalHostedZoneId());
        context.setAttribute("SecurityGroups", balancer.securityGroups());
    }

    private static LoadBalancer describe(ResourceContext context) {
        return context.call(
                        DescribeLoadBalancersRequest.builder().loadBalancerArns(context.id()),
                        DescribeLoadBalancersResponse.class)
                .loadBalancers()
                .getFirst();
    }
}
