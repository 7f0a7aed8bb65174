package io.gantry.control.services.elb.core;

import io.gantry.control.kernel.resource.Reference;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.View;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Certificate;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Listener;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancer;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Rule;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroup;

/**
 * Declares the state of Elastic Load Balancing. A row's id is its ARN. Listeners and rules refer to their parent and to
 * the target groups that they forward to.
 */
public final class ElbState {
    /** A load balancer, with the attributes that were set. */
    public record BalancerRow(LoadBalancer balancer, Map<String, String> attributes) {}

    /** A target group, with the attributes that were set. */
    public record GroupRow(TargetGroup group, Map<String, String> attributes) {}

    /** A listener, with the attributes that were set and the ARNs of its additional certificates. */
    public record ListenerRow(Listener listener, Map<String, String> attributes, List<String> certificates) {
        /** The ARNs of all its certificates, the default one first. */
        List<String> allCertificates() {
            return Stream.concat(
                            listener.certificates().stream().map(Certificate::certificateArn), certificates.stream())
                    .distinct()
                    .toList();
        }
    }

    /** A rule other than the default one, which is part of its listener. */
    public record RuleRow(String listenerArn, Rule rule) {}

    public static final ResourceType<BalancerRow> BALANCERS = ResourceType.of(
                    "elb.balancers",
                    BalancerRow.class,
                    _ -> new Rejected("LoadBalancerNotFound", "One or more load balancers not found"))
            .uniqueName(row -> row.balancer().loadBalancerName())
            .duplicate(name -> new Rejected(
                    "DuplicateLoadBalancerName",
                    "A load balancer with the same name '%s' exists, but with different settings".formatted(name)))
            .inUse(arn -> inUse("Load balancer", arn))
            .quota(100, "TooManyLoadBalancers")
            .tooManyTags("TooManyTags")
            .build();

    public static final ResourceType<GroupRow> GROUPS = ResourceType.of(
                    "elb.targetGroups",
                    GroupRow.class,
                    _ -> new Rejected("TargetGroupNotFound", "One or more target groups not found"))
            .uniqueName(row -> row.group().targetGroupName())
            .duplicate(name -> new Rejected(
                    "DuplicateTargetGroupName",
                    "A target group with the same name '%s' exists, but with different settings".formatted(name)))
            .inUse(arn -> new Rejected(
                    "ResourceInUse", "Target group '%s' is currently in use by a listener or a rule".formatted(arn)))
            .quota(3_000, "TooManyTargetGroups")
            .tooManyTags("TooManyTags")
            .build();

    public static final ResourceType<ListenerRow> LISTENERS = ResourceType.of(
                    "elb.listeners",
                    ListenerRow.class,
                    _ -> new Rejected("ListenerNotFound", "One or more listeners not found"))
            .uniqueName(row ->
                    row.listener().loadBalancerArn() + ' ' + row.listener().port())
            .duplicate(_ ->
                    new Rejected("DuplicateListener", "A listener already exists on this port for this load balancer"))
            .inUse(arn -> inUse("Listener", arn))
            .quota(5_000, "TooManyListeners")
            .tooManyTags("TooManyTags")
            .build();

    public static final ResourceType<RuleRow> RULES = ResourceType.of(
                    "elb.rules", RuleRow.class, _ -> new Rejected("RuleNotFound", "One or more rules not found"))
            .uniqueName(row -> row.listenerArn() + ' ' + row.rule().priority())
            .duplicate(name -> new Rejected(
                    "PriorityInUse",
                    "Priority '%s' is currently in use".formatted(name.substring(name.indexOf(' ') + 1))))
            .quota(10_000, "TooManyRules")
            .tooManyTags("TooManyTags")
            .build();

    private ElbState() {}

    public static void declare(Schema.Builder schema) {
        BALANCERS.declare(schema);
        GROUPS.declare(schema);
        LISTENERS.declare(schema);
        RULES.declare(schema);
        BalancerAddresses.declare(schema);
        ElbCommands.declare(schema);
        Targets.declare(schema);
        RequestHolds.declare(schema);
    }

    private static Rejected inUse(String type, String arn) {
        return new Rejected("ResourceInUse", "%s '%s' is currently in use".formatted(type, arn));
    }

    /** The listeners of a balancer. */
    public static Stream<Resource<ListenerRow>> listeners(View view, String balancerArn) {
        return LISTENERS.list(view, balancerArn.replace(":loadbalancer/", ":listener/") + '/');
    }

    /** The rules of a listener, by priority. */
    public static Stream<Resource<RuleRow>> rules(View view, String listenerArn) {
        return RULES.list(view, listenerArn.replace(":listener/", ":listener-rule/") + '/')
                .sorted(Comparator.comparingInt(
                        row -> Integer.parseInt(row.model().rule().priority())));
    }

    /** The ARNs of the balancers that forward to a target group. */
    public static List<String> balancersOf(View view, String groupArn) {
        return Reference.sourcesOf(view, GROUPS.reference(groupArn))
                .map(ResourceType::idOf)
                .map(arn -> listenerOf(view, arn))
                .flatMap(arn -> Stream.ofNullable(LISTENERS.find(view, arn)))
                .map(row -> row.model().listener().loadBalancerArn())
                .distinct()
                .toList();
    }

    private static String listenerOf(View view, String ruleOrListenerArn) {
        Resource<RuleRow> rule = RULES.find(view, ruleOrListenerArn);
        return rule == null ? ruleOrListenerArn : rule.model().listenerArn();
    }
}
