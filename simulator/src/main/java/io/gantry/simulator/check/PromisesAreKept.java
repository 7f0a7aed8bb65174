package io.gantry.simulator.check;

import static io.gantry.simulator.rule.Broken.unless;

import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.simulator.node.World;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What users were told to have done is so in the end: their services exist with the number of tasks that they asked for
 * last, or are gone. A call that nobody answered may have been done or not, also much later.
 */
public final class PromisesAreKept implements Invariant {

    /** Of a service that does not exist. */
    public static final int GONE = -1;

    private final Map<ServiceKey, Wish> wishes = new TreeMap<>();

    /** What the desired count may be. */
    private static final class Wish {
        private int promised = GONE;
        private final Set<Integer> possible = new TreeSet<>();
    }

    /** The control plane has answered that it is so. Only one user at a time changes a service. */
    public void promised(ServiceKey service, int desired) {
        wishes.computeIfAbsent(service, _ -> new Wish()).promised = desired;
    }

    /** Somebody has asked for it, and nobody knows what came of that. */
    public void unknown(ServiceKey service, int desired) {
        wishes.computeIfAbsent(service, _ -> new Wish()).possible.add(desired);
    }

    @Override
    public void settled(World world) {
        ClusterState state = ClusterState.of(world.group().running().getFirst().state());
        wishes.forEach((key, wish) -> {
            Service service = state.services().get(key);
            int desired = service == null || !service.active() ? GONE : service.desiredCount();
            unless(
                    desired == wish.promised || wish.possible.contains(desired),
                    "%s was promised %d tasks and wants %d (unanswered: %s)",
                    key,
                    wish.promised,
                    desired,
                    wish.possible);
        });
    }
}
