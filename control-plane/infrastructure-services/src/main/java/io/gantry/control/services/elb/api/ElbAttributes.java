package io.gantry.control.services.elb.api;

import static io.gantry.control.services.elb.api.ElbRequests.INVALID;
import static io.gantry.control.services.elb.api.ElbResources.BALANCER;
import static io.gantry.control.services.elb.api.ElbResources.GROUP;
import static io.gantry.control.services.elb.api.ElbResources.LISTENER;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.services.elb.core.Attribute;
import io.gantry.control.services.elb.core.Attributes;
import io.gantry.control.services.elb.core.ElbState.BalancerRow;
import io.gantry.control.services.elb.core.ElbState.GroupRow;
import io.gantry.control.services.elb.core.ElbState.ListenerRow;
import io.gantry.control.services.elb.core.S3AccessLogs;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeListenerAttributesRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeListenerAttributesResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeLoadBalancerAttributesRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeLoadBalancerAttributesResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeTargetGroupAttributesRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeTargetGroupAttributesResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.ListenerAttribute;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancer;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancerAttribute;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.ModifyListenerAttributesRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.ModifyListenerAttributesResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.ModifyLoadBalancerAttributesRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.ModifyLoadBalancerAttributesResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.ModifyTargetGroupAttributesRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.ModifyTargetGroupAttributesResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroup;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroupAttribute;

/** Serves the attributes of balancers, target groups and listeners. */
final class ElbAttributes {
    private static final int MAX_VALUE_LENGTH = 1_024;

    private ElbAttributes() {}

    private static @Nullable String unwrittenLogs(ModifyLoadBalancerAttributesRequest request) {
        boolean network = String.valueOf(request.loadBalancerArn()).contains(":loadbalancer/net/");
        return request.attributes().stream()
                .filter(each -> each != null && "true".equalsIgnoreCase(each.value()))
                .map(each -> String.valueOf(each.key()))
                .filter(key -> key.endsWith("_logs.s3.enabled") && (network || !key.startsWith("access_logs")))
                .findFirst()
                .map(key -> "Gantry writes only the access logs of application load balancers. Set %s to false."
                        .formatted(key))
                .orElse(null);
    }

    static void declare(ServiceApi service) {
        service.read(
                DescribeLoadBalancerAttributesRequest.class,
                (context, request) -> DescribeLoadBalancerAttributesResponse.builder()
                        .attributes(described(BALANCER.get(context, request).model()))
                        .build());
        service.write(ModifyLoadBalancerAttributesRequest.class, ElbAttributes::modifyBalancer)
                .on(BALANCER)
                .rejectsIf(
                        "Attributes",
                        "without connection logs, health check logs and the access logs of a network load balancer",
                        "elasticloadbalancing:OtherLogs",
                        (_, request) -> unwrittenLogs(request));
        service.read(
                DescribeTargetGroupAttributesRequest.class,
                (context, request) -> DescribeTargetGroupAttributesResponse.builder()
                        .attributes(described(GROUP.get(context, request).model()))
                        .build());
        service.write(ModifyTargetGroupAttributesRequest.class, ElbAttributes::modifyGroup)
                .on(GROUP);
        service.read(
                DescribeListenerAttributesRequest.class,
                (context, request) -> DescribeListenerAttributesResponse.builder()
                        .attributes(described(LISTENER.get(context, request).model()))
                        .build());
        service.write(ModifyListenerAttributesRequest.class, ElbAttributes::modifyListener)
                .on(LISTENER);
    }

    private static List<LoadBalancerAttribute> described(BalancerRow row) {
        return described(
                Attributes.of(row.balancer()),
                row.attributes(),
                (key, value) ->
                        LoadBalancerAttribute.builder().key(key).value(value).build());
    }

    private static List<TargetGroupAttribute> described(GroupRow row) {
        return described(
                Attributes.of(row.group()),
                row.attributes(),
                (key, value) ->
                        TargetGroupAttribute.builder().key(key).value(value).build());
    }

    private static List<ListenerAttribute> described(ListenerRow row) {
        return described(
                Attributes.of(row.listener()),
                row.attributes(),
                (key, value) ->
                        ListenerAttribute.builder().key(key).value(value).build());
    }

    private static <A> List<A> described(
            List<Attribute> known, Map<String, String> set, BiFunction<String, String, A> create) {
        return Attributes.withDefaults(known, set).entrySet().stream()
                .map(entry -> create.apply(entry.getKey(), entry.getValue()))
                .toList();
    }

    private static ModifyLoadBalancerAttributesResponse modifyBalancer(
            RequestContext context, ModifyLoadBalancerAttributesRequest request) {
        var changed = BALANCER.update(context, request, row -> {
            LoadBalancer balancer = row.model().balancer();
            var next = new BalancerRow(
                    balancer,
                    merge("Load balancer", Attributes.of(balancer), row.model().attributes(), request.attributes()));
            var destination = S3AccessLogs.destination(next);
            if (destination != null && !destination.equals(S3AccessLogs.destination(row.model()))) {
                AccessLogExport.prepare(context, destination);
            }
            return row.withModel(next);
        });
        return ModifyLoadBalancerAttributesResponse.builder()
                .attributes(described(changed.model()))
                .build();
    }

    private static ModifyTargetGroupAttributesResponse modifyGroup(
            RequestContext context, ModifyTargetGroupAttributesRequest request) {
        var changed = GROUP.update(context, request, row -> {
            TargetGroup group = row.model().group();
            Map<String, String> merged =
                    merge("Target group", Attributes.of(group), row.model().attributes(), request.attributes());
            validateCombination(merged);
            return row.withModel(new GroupRow(group, merged));
        });
        return ModifyTargetGroupAttributesResponse.builder()
                .attributes(described(changed.model()))
                .build();
    }

    private static void validateCombination(Map<String, String> group) {
        if ("least_outstanding_requests".equals(group.get("load_balancing.algorithm.type"))
                && !group.getOrDefault("slow_start.duration_seconds", "0").equals("0")) {
            throw AwsErrors.of(
                    "InvalidConfigurationRequest",
                    "Slow start cannot be used with the algorithm 'least_outstanding_requests'");
        }
        if ("true".equals(group.get("stickiness.enabled"))
                && "app_cookie".equals(group.get("stickiness.type"))
                && group.getOrDefault("stickiness.app_cookie.cookie_name", "").isEmpty()) {
            throw AwsErrors.of("InvalidConfigurationRequest", "Stickiness of type 'app_cookie' needs a cookie name");
        }
    }

    private static ModifyListenerAttributesResponse modifyListener(
            RequestContext context, ModifyListenerAttributesRequest request) {
        ListenerRow changed = Listeners.update(
                context,
                request.listenerArn(),
                old -> new ListenerRow(
                        old.listener(),
                        merge("Listener", Attributes.of(old.listener()), old.attributes(), request.attributes()),
                        old.certificates()));
        return ModifyListenerAttributesResponse.builder()
                .attributes(described(changed))
                .build();
    }

    private static Map<String, String> merge(
            String noun, List<Attribute> known, Map<String, String> set, List<? extends SdkPojo> changes) {
        var merged = new TreeMap<>(set);
        var seen = new HashSet<String>();
        for (SdkPojo change : changes) {
            String key = RequestMembers.text(change, "key");
            String value = RequestMembers.text(change, "value");
            // Terraform drops a key that is rejected with these words, and repeats the call.
            Attribute attribute = known.stream()
                    .filter(each -> each.key().equals(key))
                    .findFirst()
                    .orElseThrow(() -> INVALID.apply("%s attribute key '%s' is not recognized".formatted(noun, key)));
            INVALID.unless(seen.add(key), "Attribute '%s' has been specified more than once".formatted(key));
            INVALID.unless(
                    value.length() <= MAX_VALUE_LENGTH,
                    "The value of '%s' can have %d characters".formatted(key, MAX_VALUE_LENGTH));
            INVALID.unless(
                    attribute.valid().test(value),
                    "The value '%s' is not valid: '%s' %s".formatted(value, key, attribute.allowed()));
            merged.put(key, value);
        }
        return merged;
    }
}
