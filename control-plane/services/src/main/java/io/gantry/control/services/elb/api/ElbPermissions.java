package io.gantry.control.services.elb.api;

import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.AddListenerCertificatesRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.AddTagsRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateListenerRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateLoadBalancerRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateRuleRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateTargetGroupRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DeleteListenerRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DeleteLoadBalancerRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DeleteRuleRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DeleteTargetGroupRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DeregisterTargetsRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeCapacityReservationRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeListenerAttributesRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeListenerCertificatesRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeListenersRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeLoadBalancerAttributesRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeLoadBalancersRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeRulesRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeSslPoliciesRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeTagsRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeTargetGroupAttributesRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeTargetGroupsRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeTargetHealthRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.ModifyListenerAttributesRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.ModifyListenerRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.ModifyLoadBalancerAttributesRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.ModifyRuleRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.ModifyTargetGroupAttributesRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.ModifyTargetGroupRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.RegisterTargetsRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.RemoveListenerCertificatesRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.RemoveTagsRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.SetIpAddressTypeRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.SetRulePrioritiesRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.SetSecurityGroupsRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.SetSubnetsRequest;

/** Declares the actions and resources of Elastic Load Balancing. */
public final class ElbPermissions {
    private static final String ADD_TAGS = ElbRequests.SERVICE + ":AddTags";

    private ElbPermissions() {}

    public static Permissions declare() {
        var all =
                new Permissions()
                        .withoutResource(
                                DescribeLoadBalancersRequest.class,
                                DescribeLoadBalancerAttributesRequest.class,
                                DescribeCapacityReservationRequest.class,
                                DescribeTargetGroupsRequest.class,
                                DescribeTargetGroupAttributesRequest.class,
                                DescribeTargetHealthRequest.class,
                                DescribeListenersRequest.class,
                                DescribeListenerAttributesRequest.class,
                                DescribeListenerCertificatesRequest.class,
                                DescribeRulesRequest.class,
                                DescribeTagsRequest.class,
                                DescribeSslPoliciesRequest.class)
                        .all(
                                CreateLoadBalancerRequest.class,
                                (scope, request) ->
                                        creating(scope, request, LoadBalancers.arnPrefix(request)))
                        .all(
                                CreateTargetGroupRequest.class,
                                (scope, request) ->
                                        creating(
                                                scope,
                                                request,
                                                "targetgroup/" + request.name() + '/'))
                        .all(
                                CreateListenerRequest.class,
                                (scope, request) ->
                                        creatingChild(
                                                scope, request, ":loadbalancer/", ":listener/"))
                        .all(
                                CreateRuleRequest.class,
                                (scope, request) ->
                                        creatingChild(
                                                scope, request, ":listener/", ":listener-rule/"))
                        .all(
                                SetRulePrioritiesRequest.class,
                                (scope, request) ->
                                        request.rulePriorities().stream()
                                                .flatMap(pair -> named(scope, pair).stream())
                                                .toList());
        List.<Class<? extends SdkPojo>>of(
                        DeleteLoadBalancerRequest.class,
                        ModifyLoadBalancerAttributesRequest.class,
                        SetSubnetsRequest.class,
                        SetSecurityGroupsRequest.class,
                        SetIpAddressTypeRequest.class,
                        DeleteTargetGroupRequest.class,
                        ModifyTargetGroupRequest.class,
                        ModifyTargetGroupAttributesRequest.class,
                        RegisterTargetsRequest.class,
                        DeregisterTargetsRequest.class,
                        DeleteListenerRequest.class,
                        ModifyListenerRequest.class,
                        ModifyListenerAttributesRequest.class,
                        AddListenerCertificatesRequest.class,
                        RemoveListenerCertificatesRequest.class,
                        DeleteRuleRequest.class,
                        ModifyRuleRequest.class,
                        AddTagsRequest.class,
                        RemoveTagsRequest.class)
                .forEach(type -> all.all(type, ElbPermissions::named));
        return all;
    }

    private static List<Permission> creating(Scope scope, SdkPojo request, String prefix) {
        return RequestMembers.creating(
                request, scope.on(scope.arn(ElbRequests.SERVICE, prefix + '*')), ADD_TAGS);
    }

    /** The action is on the parent, and tagging is on the new resource. */
    private static List<Permission> creatingChild(
            Scope scope, SdkPojo request, String parentType, String childType) {
        String parent = RequestMembers.text(request, "loadBalancerArn", "listenerArn");
        return RequestMembers.creating(request, on(scope, parent), ADD_TAGS).stream()
                .map(
                        each ->
                                each.action().equals(ADD_TAGS)
                                        ? new Permission(
                                                ADD_TAGS,
                                                parent.replace(parentType, childType) + "/*",
                                                each.context())
                                        : each)
                .toList();
    }

    private static List<Permission> named(Scope scope, SdkPojo request) {
        return RequestMembers.texts(
                        request,
                        "loadBalancerArn",
                        "targetGroupArn",
                        "listenerArn",
                        "ruleArn",
                        "resourceArns")
                .stream()
                .map(arn -> RequestMembers.withTagsOf(request, on(scope, arn)))
                .toList();
    }

    private static Permission on(Scope scope, String arn) {
        ResourceType<?> type = ElbRequests.typeOf(arn);
        Resource<?> row = type == null ? null : type.find(scope.state(), arn);
        return scope.on(type == null ? Permission.ANY_RESOURCE : arn)
                .withResourceTags(row == null ? Map.of() : row.tags());
    }
}
