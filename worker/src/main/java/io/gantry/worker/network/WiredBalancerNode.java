package io.gantry.worker.network;

import io.gantry.common.traffic.BalancerNode;
import org.jspecify.annotations.Nullable;

/**
 * A balancer node whose network is set up.
 *
 * @param namespace the path of its network namespace; null if awsvpc is emulated
 * @param device the host's device for its address; null for an address of the loopback
 */
public record WiredBalancerNode(
        BalancerNode node,
        @Nullable String namespace,
        @Nullable String device) {}
