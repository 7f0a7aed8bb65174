package io.gantry.common.traffic;

import io.gantry.common.traffic.BalancerConfig.Protocol;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A target group as a data plane sees it.
 *
 * @param protocolVersion {@code HTTP1}, {@code HTTP2} or {@code GRPC}; null for a network balancer
 * @param attributes by their names in the ELB API, with the defaults filled in
 */
public record TargetGroupConfig(
        String arn,
        Protocol protocol,
        @Nullable String protocolVersion,
        Map<String, String> attributes,
        HealthCheck healthCheck,
        List<Target> targets) {
    /**
     * The attribute by which requests wait for the first healthy target. While any wait, a data plane sends a
     * {@link TargetReport} whose key is the group's ARN.
     */
    public static final String HOLD_REQUESTS = "gantry.hold_requests";

    /** The attribute by which a data plane goes by the group's health checks and deregistration delay alone. */
    public static final String AWS_TIMING = "gantry.aws_timing";

    /**
     * A registered target.
     *
     * @param key identifies this registration; a reused address gets another key
     * @param inVpc whether it is called from the balancer's network interface, or else from the host
     * @param draining whether it gets no new requests; those under way continue until it is removed
     * @param healthy what the control plane knows; a data plane uses it until it has checked the target itself
     */
    public record Target(String key, String address, int port, boolean inVpc, boolean draining, boolean healthy) {}

    /**
     * How targets are checked.
     *
     * @param port 0 for each target's own port
     * @param matcher HTTP or gRPC codes, such as {@code 200,300-399}
     */
    public record HealthCheck(
            Protocol protocol,
            int port,
            String path,
            int intervalSeconds,
            int timeoutSeconds,
            int healthyThreshold,
            int unhealthyThreshold,
            String matcher) {}
}
