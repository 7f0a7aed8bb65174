package io.gantry.simulator.check;

import static io.gantry.simulator.rule.InvariantViolation.unless;

import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.simulator.log.States;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Checks that all nodes have the same state after the same number of commands, whether they applied them all, started
 * from a snapshot or received one. The comparison is expensive, so it runs periodically.
 */
final class ReplicasAgree {
    private static final long CHECK_INTERVAL = 128;
    private static final int MAX_KEPT_STATES = 64;

    private final Deque<ClusterState> kept = new ArrayDeque<>();

    /** Records the state of the first node to apply a command. */
    void first(ClusterState state) {
        if (state.sequence() % CHECK_INTERVAL == 0) {
            kept.addLast(state);
            if (kept.size() > MAX_KEPT_STATES) {
                kept.removeFirst();
            }
        }
    }

    /** Compares the state of another node with the recorded one. */
    void next(String node, ClusterState state) {
        if (state.sequence() % CHECK_INTERVAL != 0) {
            return;
        }
        for (ClusterState known : kept) {
            if (known.sequence() == state.sequence()) {
                String found = States.difference(known.state(), state.state());
                unless(
                        found == null,
                        "ReplicasAgree: %s differs from the first node after command %d in %s",
                        node,
                        state.sequence(),
                        String.valueOf(found));
            }
        }
    }
}
