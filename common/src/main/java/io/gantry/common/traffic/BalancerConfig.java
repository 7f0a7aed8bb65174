package io.gantry.common.traffic;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The desired state of one load balancer on a worker that hosts it.
 *
 * @param attributes by their names in the ELB API, with the defaults filled in
 * @param targetGroups those that the listeners forward to
 */
public record BalancerConfig(
        String arn,
        Type type,
        String vpcId,
        Map<String, String> attributes,
        List<Listener> listeners,
        List<TargetGroupConfig> targetGroups) {
    /** The same balancer when it accepts no connections. */
    public BalancerConfig withoutListeners() {
        return new BalancerConfig(arn, type, vpcId, attributes, List.of(), targetGroups);
    }

    /** The layer at which a balancer works. */
    public enum Type {
        APPLICATION,
        NETWORK
    }

    /** The protocols of listeners, target groups and health checks. */
    public enum Protocol {
        HTTP,
        HTTPS,
        TCP,
        TLS,
        UDP,
        TCP_UDP
    }

    /**
     * A port of the balancer.
     *
     * @param certificates the default one first
     * @param rules in the order of evaluation; the last is the default rule and has no conditions
     */
    public record Listener(
            String arn,
            Protocol protocol,
            int port,
            @Nullable String sslPolicy,
            List<String> alpn,
            List<Certificate> certificates,
            Map<String, String> attributes,
            List<ListenerRule> rules) {}

    /** A certificate chain and its PKCS #8 private key, in PEM. */
    public record Certificate(String arn, String chain, String privateKey) {
        @Override
        public String toString() {
            return arn;
        }
    }
}
