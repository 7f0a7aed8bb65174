package io.gantry.simulator.check;

import static io.gantry.simulator.rule.InvariantViolation.unless;

import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.simulator.node.World;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks that acknowledged calls have lasted: at the end each service has the last acknowledged desired count, or is
 * deleted. An unanswered call may or may not have taken effect, even much later.
 */
public final class PromisesAreKept implements Invariant {

    /** The desired count that stands for a service that does not exist. */
    public static final int GONE = -1;

    private final Map<ServiceKey, Expectation> expectations = new TreeMap<>();

    /** The desired counts that a service may have at the end. */
    private static final class Expectation {
        private int promised = GONE;
        private final Set<Integer> possible = new TreeSet<>();
    }

    /** Records an acknowledged desired count. Only one user at a time changes a service. */
    public void promised(ServiceKey service, int desired) {
        expectations.computeIfAbsent(service, _ -> new Expectation()).promised = desired;
    }

    /** Records a requested desired count whose outcome is unknown. */
    public void unknown(ServiceKey service, int desired) {
        expectations.computeIfAbsent(service, _ -> new Expectation()).possible.add(desired);
    }

    @Override
    public void converged(World world) {
        ClusterState state = ClusterState.of(world.group().running().getFirst().state());
        expectations.forEach((key, expectation) -> {
            Service service = state.services().get(key);
            int desired = service == null || !service.active() ? GONE : service.desiredCount();
            unless(
                    desired == expectation.promised || expectation.possible.contains(desired),
                    "%s was promised %d tasks and wants %d (unanswered: %s)",
                    key,
                    expectation.promised,
                    desired,
                    expectation.possible);
        });
    }
}
