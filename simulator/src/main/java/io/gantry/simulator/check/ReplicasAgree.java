package io.gantry.simulator.check;

import static io.gantry.simulator.rule.Broken.unless;

import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.simulator.log.States;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * After the same number of commands all nodes have the same state, whether they have applied them all, began with a
 * snapshot, or were sent one. Looked at now and then, as it takes a while.
 */
final class ReplicasAgree {
    private static final long EVERY = 128;
    private static final int KEPT = 64;

    private final Deque<ClusterState> kept = new ArrayDeque<>();

    /** The first node has got so far. */
    void first(ClusterState state) {
        if (state.sequence() % EVERY == 0) {
            kept.addLast(state);
            if (kept.size() > KEPT) {
                kept.removeFirst();
            }
        }
    }

    /** Another node has got there too. */
    void next(String node, ClusterState state) {
        if (state.sequence() % EVERY != 0) {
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
