package io.gantry.launcher.export;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Translates load balancers, target groups, listeners and rules to the provider's arguments; pure. */
final class TerraformBalancers {
    private static final String HEALTHY = "target_group_health.unhealthy_state_routing.minimum_healthy_targets";

    /** The path of each attribute's argument. */
    private static final Map<String, String> ARGUMENTS = Map.ofEntries(
            Map.entry("deletion_protection.enabled", "enable_deletion_protection"),
            Map.entry("client_keep_alive.seconds", "client_keep_alive"),
            Map.entry("idle_timeout.timeout_seconds", "idle_timeout"),
            Map.entry("routing.http2.enabled", "enable_http2"),
            Map.entry("routing.http.desync_mitigation_mode", "desync_mitigation_mode"),
            Map.entry("routing.http.drop_invalid_header_fields.enabled", "drop_invalid_header_fields"),
            Map.entry("routing.http.preserve_host_header.enabled", "preserve_host_header"),
            Map.entry("routing.http.xff_client_port.enabled", "enable_xff_client_port"),
            Map.entry("routing.http.xff_header_processing.mode", "xff_header_processing_mode"),
            Map.entry(
                    "routing.http.x_amzn_tls_version_and_cipher_suite.enabled",
                    "enable_tls_version_and_cipher_suite_headers"),
            Map.entry("deregistration_delay.timeout_seconds", "deregistration_delay"),
            Map.entry("deregistration_delay.connection_termination.enabled", "connection_termination"),
            Map.entry("slow_start.duration_seconds", "slow_start"),
            Map.entry("load_balancing.algorithm.type", "load_balancing_algorithm_type"),
            Map.entry("proxy_protocol_v2.enabled", "proxy_protocol_v2"),
            Map.entry("stickiness.enabled", "Stickiness.Enabled"),
            Map.entry("stickiness.type", "Stickiness.Type"),
            Map.entry("stickiness.lb_cookie.duration_seconds", "Stickiness.CookieDuration"),
            Map.entry("stickiness.app_cookie.duration_seconds", "Stickiness.CookieDuration"),
            Map.entry("stickiness.app_cookie.cookie_name", "Stickiness.CookieName"),
            Map.entry(HEALTHY + ".count", HEALTHY + "_count"),
            Map.entry(HEALTHY + ".percentage", HEALTHY + "_percentage"),
            Map.entry(
                    "target_health_state.unhealthy.connection_termination.enabled",
                    "target_health_state.enable_unhealthy_connection_termination"));

    private TerraformBalancers() {}

    static Struct of(Resource resource, Consumer<String> omit) {
        Struct all = attributes(resource, omit);
        return switch (resource.kind()) {
            case BALANCER -> balancer(all);
            case TARGET_GROUP -> targetGroup(all);
            case LISTENER -> listener(all);
            default -> rule(all);
        };
    }

    private static Struct balancer(Struct all) {
        return all.link("Scheme", "internal"::equals)
                .move(
                        "Scheme > Internal",
                        "Type > LoadBalancerType",
                        "SubnetMappings.PrivateIPv4Address > SubnetMappings.private_ipv4_address",
                        "SubnetMappings > SubnetMapping");
    }

    private static Struct listener(Struct all) {
        return all.with("Certificates", null)
                .with("CertificateArn", certificateArn(all))
                .with("AlpnPolicy", all.get("AlpnPolicy") instanceof List<?> policies ? policies.getFirst() : null)
                .change("DefaultActions", Struct.class, TerraformBalancers::defaultAction)
                .move("DefaultActions > DefaultAction");
    }

    private static @Nullable Object certificateArn(Struct all) {
        return all.get("Certificates") instanceof List<?> list && list.getFirst() instanceof Struct first
                ? first.get("CertificateArn")
                : null;
    }

    private static Struct rule(Struct all) {
        return all.with("Lifecycle.IgnoreChanges", shortForwards(all))
                .change("Actions", Struct.class, each -> defaultAction(each).without("TargetGroupArn"))
                .change("Conditions", Struct.class, TerraformBalancers::condition)
                .move(
                        "Actions > Action",
                        "Conditions > Condition",
                        "Transforms.HostHeaderRewriteConfig.Rewrites > Transforms.HostHeaderRewriteConfig.Rewrite",
                        "Transforms.UrlRewriteConfig.Rewrites > Transforms.UrlRewriteConfig.Rewrite",
                        "Transforms > Transform");
    }

    private static Struct attributes(Resource resource, Consumer<String> omit) {
        Struct all = resource.properties().without("Attributes");
        if (resource.properties().get("Attributes") instanceof Map<?, ?> attributes) {
            for (Map.Entry<?, ?> attribute : attributes.entrySet()) {
                String argument = argument(resource.kind(), attribute.getKey().toString());
                if (argument == null) {
                    omit.accept("the attribute %s of %s".formatted(attribute.getKey(), resource.id()));
                } else {
                    all = all.with(argument, attribute.getValue());
                }
            }
        }
        return all;
    }

    private static @Nullable String argument(Kind kind, String attribute) {
        if (attribute.equals("load_balancing.cross_zone.enabled")) {
            return kind == Kind.BALANCER ? "enable_cross_zone_load_balancing" : "load_balancing_cross_zone_enabled";
        }
        return kind == Kind.LISTENER ? attribute.replace('.', '_') : ARGUMENTS.get(attribute);
    }

    private static Struct targetGroup(Struct all) {
        String defaultType = String.valueOf(all.get("Protocol")).startsWith("HTTP") ? "lb_cookie" : "source_ip";
        return all.change(
                        "Stickiness",
                        Struct.class,
                        stickiness -> stickiness
                                .with("Type", Objects.requireNonNullElse(stickiness.get("Type"), defaultType))
                                .with("Enabled", stickiness.has("Enabled")))
                .move(
                        "HealthCheckEnabled > HealthCheck.Enabled",
                        "HealthCheckProtocol > HealthCheck.Protocol",
                        "HealthCheckPort > HealthCheck.Port",
                        "HealthCheckPath > HealthCheck.Path",
                        "HealthCheckIntervalSeconds > HealthCheck.Interval",
                        "HealthCheckTimeoutSeconds > HealthCheck.Timeout",
                        "HealthyThresholdCount > HealthCheck.HealthyThreshold",
                        "UnhealthyThresholdCount > HealthCheck.UnhealthyThreshold",
                        "Matcher.HttpCode > HealthCheck.Matcher",
                        "Matcher.GrpcCode > HealthCheck.Matcher");
    }

    /** The argument of a rule's action that names its only target group. */
    private record ShortForward(int action) {
        @Override
        public String toString() {
            return "action[" + action + "].target_group_arn";
        }
    }

    /** An imported rule has both forms of a forward action, and loses this one at its next refresh. */
    private static List<ShortForward> shortForwards(Struct rule) {
        List<?> actions = rule.get("Actions") instanceof List<?> list ? list : List.of();
        return IntStream.range(0, actions.size())
                .filter(index -> ((Struct) actions.get(index)).has("TargetGroupArn"))
                .mapToObj(ShortForward::new)
                .toList();
    }

    /** An imported listener has both forms of a forward action. */
    private static Struct defaultAction(Struct action) {
        Object group = action.get("TargetGroupArn");
        return action(group == null ? action : action.with("Forward.TargetGroup.Arn", group));
    }

    private static Struct action(Struct action) {
        return action.move(
                "FixedResponseConfig > FixedResponse",
                "RedirectConfig > Redirect",
                "ForwardConfig > Forward",
                "Forward.TargetGroups.TargetGroupArn > Forward.TargetGroups.Arn",
                "Forward.TargetGroups > Forward.TargetGroup",
                "Forward.TargetGroupStickinessConfig > Forward.Stickiness",
                "Forward.Stickiness.DurationSeconds > Forward.Stickiness.Duration");
    }

    private static Struct condition(Struct condition) {
        return condition
                .without("Field")
                .move(
                        "HostHeaderConfig > HostHeader",
                        "PathPatternConfig > PathPattern",
                        "HttpHeaderConfig > HttpHeader",
                        "HttpRequestMethodConfig > HttpRequestMethod",
                        "SourceIpConfig > SourceIp",
                        "QueryStringConfig.Values > QueryString");
    }
}
