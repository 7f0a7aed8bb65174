package io.gantry.control.services.elb.core;

import static io.gantry.control.services.elb.core.Attribute.flag;
import static io.gantry.control.services.elb.core.Attribute.matching;
import static io.gantry.control.services.elb.core.Attribute.oneOf;
import static io.gantry.control.services.elb.core.Attribute.range;
import static io.gantry.control.services.elb.core.Attribute.unsupported;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Listener;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancer;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancerTypeEnum;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.ProtocolEnum;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroup;

/** Lists the attributes of each kind of resource, with their defaults and valid values. */
public final class Attributes {
    public static final String DELETION_PROTECTION = "deletion_protection.enabled";

    private static final int WEEK_SECONDS = 604_800;
    private static final String ANY_TEXT = "\\P{Cntrl}*";
    private static final String HEALTH = "target_group_health.";

    private static final List<Attribute> BALANCER = List.of(
            flag(DELETION_PROTECTION, false),
            flag("access_logs.s3.enabled", false),
            matching("access_logs.s3.bucket", "", ANY_TEXT),
            matching("access_logs.s3.prefix", "", ANY_TEXT),
            flag("ipv6.deny_all_igw_traffic", false),
            flag("zonal_shift.config.enabled", false));

    private static final List<Attribute> APPLICATION_BALANCER = extend(
            BALANCER,
            oneOf("load_balancing.cross_zone.enabled", "true"),
            flag("connection_logs.s3.enabled", false),
            matching("connection_logs.s3.bucket", "", ANY_TEXT),
            matching("connection_logs.s3.prefix", "", ANY_TEXT),
            flag("health_check_logs.s3.enabled", false),
            matching("health_check_logs.s3.bucket", "", ANY_TEXT),
            matching("health_check_logs.s3.prefix", "", ANY_TEXT),
            range("client_keep_alive.seconds", 3_600, 60, WEEK_SECONDS),
            range("idle_timeout.timeout_seconds", 60, 1, 4_000),
            flag("routing.http2.enabled", true),
            flag("waf.fail_open.enabled", false),
            oneOf("routing.http.desync_mitigation_mode", "defensive", "strictest", "monitor"),
            flag("routing.http.drop_invalid_header_fields.enabled", false),
            flag("routing.http.preserve_host_header.enabled", false),
            flag("routing.http.xff_client_port.enabled", false),
            oneOf("routing.http.xff_header_processing.mode", "append", "preserve", "remove"),
            flag("routing.http.x_amzn_tls_version_and_cipher_suite.enabled", false));

    private static final List<Attribute> NETWORK_BALANCER = extend(
            BALANCER,
            flag("load_balancing.cross_zone.enabled", false),
            oneOf(
                    "dns_record.client_routing_policy",
                    "any_availability_zone",
                    "availability_zone_affinity",
                    "partial_availability_zone_affinity"),
            unsupported("secondary_ips.auto_assigned.per_subnet", "0"));

    private static final List<Attribute> GROUP = List.of(
            range("deregistration_delay.timeout_seconds", 300, 0, 3_600),
            flag("stickiness.enabled", false),
            oneOf("load_balancing.cross_zone.enabled", "use_load_balancer_configuration", "true", "false"),
            unsupported(HEALTH + "dns_failover.minimum_healthy_targets.count", "1"),
            unsupported(HEALTH + "dns_failover.minimum_healthy_targets.percentage", "off"),
            range(HEALTH + "unhealthy_state_routing.minimum_healthy_targets.count", 1, 1, 1_000),
            matching(
                    HEALTH + "unhealthy_state_routing.minimum_healthy_targets.percentage",
                    "off",
                    "off|100|[1-9][0-9]?"));

    private static final List<Attribute> APPLICATION_GROUP = extend(
            GROUP,
            oneOf("stickiness.type", "lb_cookie", "app_cookie"),
            range("stickiness.lb_cookie.duration_seconds", 86_400, 1, WEEK_SECONDS),
            range("stickiness.app_cookie.duration_seconds", 86_400, 1, WEEK_SECONDS),
            matching("stickiness.app_cookie.cookie_name", "", "(?!AWSALB)[-!#$%&'*+.^_`|~0-9A-Za-z]*"),
            new Attribute(
                    "slow_start.duration_seconds",
                    "0",
                    value -> value.equals("0") || Attribute.inRange(value, 30, 900),
                    "must be 0 or an integer between 30 and 900"),
            oneOf("load_balancing.algorithm.type", "round_robin", "least_outstanding_requests"),
            unsupported("load_balancing.algorithm.anomaly_mitigation", "off"));

    private static final List<Attribute> NETWORK_GROUP = extend(
            GROUP,
            oneOf("stickiness.type", "source_ip"),
            flag("proxy_protocol_v2.enabled", false),
            unsupported("preserve_client_ip.enabled", "false"),
            flag("deregistration_delay.connection_termination.enabled", false),
            flag("target_health_state.unhealthy.connection_termination.enabled", true),
            unsupported("target_health_state.unhealthy.draining_interval_seconds", "0"));

    private static final List<Attribute> HTTP_LISTENER = List.of(
            flag("routing.http.response.server.enabled", true),
            responseHeader("strict_transport_security"),
            responseHeader("access_control_allow_origin"),
            responseHeader("access_control_allow_methods"),
            responseHeader("access_control_allow_headers"),
            responseHeader("access_control_allow_credentials"),
            responseHeader("access_control_expose_headers"),
            responseHeader("access_control_max_age"),
            responseHeader("content_security_policy"),
            responseHeader("x_content_type_options"),
            responseHeader("x_frame_options"));

    private static final List<Attribute> TCP_LISTENER = List.of(range("tcp.idle_timeout.seconds", 350, 60, 6_000));

    private Attributes() {}

    private static Attribute responseHeader(String name) {
        return matching("routing.http.response." + name + ".header_value", "", "[ -~]*");
    }

    private static List<Attribute> extend(List<Attribute> common, Attribute... added) {
        return Stream.concat(common.stream(), Stream.of(added)).toList();
    }

    public static List<Attribute> of(LoadBalancer balancer) {
        return balancer.type() == LoadBalancerTypeEnum.NETWORK ? NETWORK_BALANCER : APPLICATION_BALANCER;
    }

    public static List<Attribute> of(TargetGroup group) {
        return isHttp(group.protocol()) ? APPLICATION_GROUP : NETWORK_GROUP;
    }

    public static List<Attribute> of(Listener listener) {
        return switch (listener.protocol()) {
            case HTTP, HTTPS -> HTTP_LISTENER;
            case TCP, TCP_UDP -> TCP_LISTENER;
            default -> List.of();
        };
    }

    /** Whether a protocol is one of application load balancers. */
    public static boolean isHttp(ProtocolEnum protocol) {
        return protocol == ProtocolEnum.HTTP || protocol == ProtocolEnum.HTTPS;
    }

    /** The values that were set, and the defaults of the others. */
    public static SortedMap<String, String> withDefaults(List<Attribute> known, Map<String, String> set) {
        var all = new TreeMap<>(set);
        known.forEach(attribute -> all.putIfAbsent(attribute.key(), attribute.defaultValue()));
        return all;
    }
}
