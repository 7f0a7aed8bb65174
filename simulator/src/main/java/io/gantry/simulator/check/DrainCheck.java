package io.gantry.simulator.check;

import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.Map;

/** Finds service tasks that stay on a draining container instance without a valid reason. */
final class DrainCheck {
    private final ConvergenceExemptions exemptions;

    DrainCheck(ConvergenceExemptions exemptions) {
        this.exemptions = exemptions;
    }

    void addIfAny(ClusterState state, Worker worker, Map<String, String> problems) {
        if (worker.status() != Worker.Status.DRAINING) {
            return;
        }
        long left = state.aliveOn(worker.id())
                .filter(task -> task.service() != null && task.wanted())
                .map(task -> state.services().get(task.service()))
                .filter(service -> service.active() && !isStuck(service))
                .filter(service -> !exemptions.isExempt(state, service))
                .count();
        if (left > 0) {
            problems.put("draining " + worker.id(), "%s drains and keeps %d tasks".formatted(worker.id(), left));
        }
    }

    /** Whether the deployment configuration allows neither fewer nor more tasks than desired. */
    private static boolean isStuck(Service service) {
        int desired = service.desiredCount();
        var configuration = service.spec().deploymentConfiguration();
        Integer minimum = configuration == null ? null : configuration.minimumHealthyPercent();
        Integer maximum = configuration == null ? null : configuration.maximumPercent();
        int minTasks = Math.ceilDiv(desired * (minimum == null ? 100 : minimum), 100);
        int maxTasks = desired * (maximum == null ? 200 : maximum) / 100;
        return minTasks >= desired && maxTasks <= desired;
    }
}
