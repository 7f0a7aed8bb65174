package io.gantry.common.traffic;

import io.gantry.common.model.VpcNetwork;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Assigns a balancer to a worker.
 *
 * @param id also the owner of the node's interface in the balancer's {@link VpcNetwork}
 * @param address the balancer's own; empty if this node serves only the worker's addresses
 * @param ingress the rules that admit clients outside the VPC
 * @param nodes the ids of all nodes of the balancer
 * @param config without listeners if the node is about to be removed
 * @param shared null if it is not served on the worker's addresses
 */
public record BalancerNode(
        String id,
        String address,
        List<VpcNetwork.Rule> ingress,
        List<String> nodes,
        BalancerConfig config,
        @Nullable Shared shared) {
    /**
     * How a balancer is served on the worker's {@link BalancerAddress}es.
     *
     * @param names those that it owns, in lower case and without a final dot; {@code *.} stands for all names below
     */
    public record Shared(String account, List<String> names, List<SharedPort> ports, boolean ipv6) {}

    public BalancerNode(
            String id, String address, List<VpcNetwork.Rule> ingress, List<String> nodes, BalancerConfig config) {
        this(id, address, ingress, nodes, config, null);
    }

    /** The attribute with the CIDR of the balancer addresses that a worker can serve. */
    public static final String RANGE_ATTRIBUTE = "gantry.network.balancer-range";

    /** Replaces port 80 in the listeners that Gantry creates for workers without root. */
    public static final int UNPRIVILEGED_HTTP_PORT = 8780;

    /**
     * Its id and certificates. A file of changes is written anew when they differ, so that no old private key stays in
     * it.
     */
    public List<Object> identity() {
        return List.of(
                id,
                config.listeners().stream()
                        .map(BalancerConfig.Listener::certificates)
                        .toList());
    }
}
