package io.gantry.control.services.ecs.core.transition;

import io.gantry.control.services.ecs.core.reconcile.ServiceTasks;
import io.gantry.control.services.ecs.core.rollout.EarlySuccess;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.Deployment.Rollout;
import io.gantry.control.services.ecs.core.state.Service;
import java.util.function.Supplier;

/** Finds rolling deployments that have succeeded by criteria of their own. */
final class EarlySuccessCheck {
    private final ReleaseEdits releases;

    EarlySuccessCheck(ReleaseEdits releases) {
        this.releases = releases;
    }

    /**
     * Whether the primary deployment of the service is complete although there is still something to do for it.
     *
     * @param serviceTasks of the service; computed only if needed
     */
    boolean hasSucceeded(Service service, Supplier<ServiceTasks> serviceTasks) {
        EarlySuccess criteria = releases.earlySuccess(service);
        Deployment primary = service.primary();
        return criteria != null
                && primary.rollout() == Rollout.IN_PROGRESS
                && primary.running() >= criteria.needed()
                && serviceTasks.get().healthyOf(primary) >= criteria.needed()
                && !releases.bakes(service)
                && !(criteria.cleansFirst() && service.deployments().size() > 1);
    }
}
