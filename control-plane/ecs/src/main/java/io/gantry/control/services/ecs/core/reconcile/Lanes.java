package io.gantry.control.services.ecs.core.reconcile;

import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.Service;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Splits a service into lanes: one for each revision of a staged deployment, or for each task set. Each lane has its
 * own desired count and is reconciled like a separate service. Any other service is a single lane.
 */
public final class Lanes {

    private Lanes() {}

    /** The services that a service consists of, newest revision or task set first. */
    public static List<Service> of(Service service) {
        return service.byLanes()
                ? service.deployments().stream().map(service::lane).toList()
                : List.of(service);
    }

    /** The one that a plan is about, by {@link #number}; null if it is there no longer. */
    public static @Nullable Service find(Service service, long number) {
        if (!service.byLanes()) {
            return number == 0 ? service : null;
        }
        Deployment deployment = service.deployment(number);
        return deployment == null ? null : service.lane(deployment);
    }

    static long number(Service lane) {
        return lane.byLanes() ? lane.primary().number() : 0;
    }
}
