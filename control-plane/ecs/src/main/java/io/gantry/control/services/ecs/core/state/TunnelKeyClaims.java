package io.gantry.control.services.ecs.core.state;

import io.gantry.common.model.VpcNetwork;
import io.gantry.control.kernel.state.State;
import java.util.List;
import java.util.Map;

/**
 * Enforces that a WireGuard key belongs to the first worker that registers it: peers have one endpoint for each key.
 */
public final class TunnelKeyClaims {
    public static final String TAKEN_MESSAGE =
            "Another container instance has this WireGuard key. Delete network/wireguard.key in this worker's data directory, and restart the worker.";

    private TunnelKeyClaims() {}

    /** The registered workers of one account and region that have the key in these attributes. */
    public static List<Worker> holders(State state, Map<String, String> attributes) {
        String key = attributes.get(VpcNetwork.KEY_ATTRIBUTE);
        if (key == null) {
            return List.of();
        }
        return ClusterState.of(state)
                .workers()
                .values()
                .filter(worker -> worker.status() != Worker.Status.INACTIVE && !FargatePool.isProxy(worker))
                .filter(worker -> key.equals(worker.attributes().get(VpcNetwork.KEY_ATTRIBUTE)))
                .toList();
    }

    /** Whether only another account or region has the key, which a command cannot see. */
    public static boolean isHeldElsewhere(State root, State own, Map<String, String> attributes) {
        return holders(own, attributes).isEmpty()
                && root.everywhere()
                        .anyMatch(state -> !holders(state, attributes).isEmpty());
    }
}
