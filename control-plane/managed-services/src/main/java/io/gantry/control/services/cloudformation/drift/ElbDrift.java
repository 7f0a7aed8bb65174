package io.gantry.control.services.cloudformation.drift;

import io.gantry.control.services.cloudformation.core.PhysicalResource;
import io.gantry.control.services.ec2.core.VpcRows;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeListenerAttributesRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeListenersRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeLoadBalancerAttributesRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeLoadBalancersRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeRulesRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeTagsRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeTargetGroupAttributesRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeTargetGroupsRequest;
import tools.jackson.databind.JsonNode;

/** Compares load balancers, listeners, their rules and target groups. */
final class ElbDrift {
    private static final String TYPE = "ElasticLoadBalancingV2::";

    private ElbDrift() {}

    static Map<String, Consumer<Comparison>> rules() {
        return Map.of(
                TYPE + "LoadBalancer", ElbDrift::balancer,
                TYPE + "Listener", ElbDrift::listener,
                TYPE + "ListenerRule", ElbDrift::rule,
                TYPE + "TargetGroup", ElbDrift::targetGroup);
    }

    private static void balancer(Comparison check) {
        JsonNode balancer =
                check.require(DescribeLoadBalancersRequest.builder().loadBalancerArns(check.id()), "/LoadBalancers/0");
        check.member(
                "Subnets",
                null,
                Values.of(balancer.path("AvailabilityZones")
                        .valueStream()
                        .map(zone -> zone.path("SubnetId"))
                        .toList()));
        var groups = new TreeSet<>(check.expected().texts("SecurityGroups"));
        var actual = new TreeSet<>(balancer.path("SecurityGroups")
                .valueStream()
                .map(JsonNode::asString)
                .toList());
        if (groups.isEmpty()) {
            actual.remove(VpcRows.defaultGroupId(balancer.path("VpcId").asString()));
        }
        check.exactly("SecurityGroups", groups, actual);
        attributes(
                check,
                "LoadBalancerAttributes",
                DescribeLoadBalancerAttributesRequest.builder().loadBalancerArn(check.id()));
        tags(check);
        check.members(balancer);
    }

    private static void attributes(Comparison check, String property, SdkPojo request) {
        if (check.expected().has(property)) {
            check.entries(property, check.read(request).path("Attributes"));
        }
    }

    private static void tags(Comparison check) {
        check.tags(check.read(DescribeTagsRequest.builder().resourceArns(check.id()))
                .at("/TagDescriptions/0/Tags"));
    }

    private static void listener(Comparison check) {
        check.members(check.require(DescribeListenersRequest.builder().listenerArns(check.id()), "/Listeners/0"));
        attributes(
                check,
                "ListenerAttributes",
                DescribeListenerAttributesRequest.builder().listenerArn(check.id()));
        allowTrafficShift(check, "DefaultActions");
        // A rule that no stack has added takes requests before the default actions do.
        Set<String> managed = check.managed()
                .of("AWS::" + TYPE + "ListenerRule")
                .map(PhysicalResource::id)
                .collect(Collectors.toSet());
        check.exactly(
                "Rules",
                List.of(),
                check
                        .list(
                                marker -> DescribeRulesRequest.builder()
                                        .listenerArn(check.id())
                                        .marker(marker),
                                "Rules",
                                "NextMarker")
                        .stream()
                        .filter(rule -> !rule.path("IsDefault").asBoolean(false))
                        .map(rule -> rule.path("RuleArn").asString())
                        .filter(arn -> !managed.contains(arn))
                        .toList());
    }

    private static void rule(Comparison check) {
        check.ignore("ListenerArn");
        check.members(check.require(DescribeRulesRequest.builder().ruleArns(check.id()), "/Rules/0"));
        allowTrafficShift(check, "Actions");
    }

    /** Blue/green deployments rewrite the actions of the listeners and rules that they are given. */
    private static void allowTrafficShift(Comparison check, String property) {
        String listener = check.expected().text("ListenerArn", check.id());
        String rules = check.id().replace(":listener/", ":listener-rule/");
        if (check.differs(property)
                && (mentions(check, "AWS::CodeDeploy::DeploymentGroup", listener)
                        || mentions(check, "AWS::ECS::Service", rules))) {
            check.cannotCheck(property);
        }
    }

    private static boolean mentions(Comparison check, String type, String arn) {
        return check.managed()
                .properties(type)
                .anyMatch(each -> each.json().toString().contains(arn));
    }

    private static void targetGroup(Comparison check) {
        check.members(
                check.require(DescribeTargetGroupsRequest.builder().targetGroupArns(check.id()), "/TargetGroups/0"));
        attributes(
                check,
                "TargetGroupAttributes",
                DescribeTargetGroupAttributesRequest.builder().targetGroupArn(check.id()));
        tags(check);
    }
}
