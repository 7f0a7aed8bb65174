package io.gantry.control.services.ecs.core.transition;

import io.gantry.control.services.ecs.core.reconcile.Rebalance;
import io.gantry.control.services.ecs.core.reconcile.ZoneBalance;
import io.gantry.control.services.ecs.core.state.Cluster;
import io.gantry.control.services.ecs.core.state.EcsDeadline;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Worker;

/** Triggers the reconciliation of services when the container instances of their cluster change. */
final class FleetEdits {
    /** Container instances that join together, such as those of a zone, cause one reconciliation. */
    private static final long DEBOUNCE_MILLIS = 10_000;

    private final Transaction edit;

    FleetEdits(Transaction edit) {
        this.edit = edit;
    }

    /** A container instance has come or changed, or may be used again. */
    void changed(Worker worker) {
        new DaemonEdits(edit).reconcileAll(worker.cluster());
        long at = Math.ceilDiv(edit.nowMillis + 1, DEBOUNCE_MILLIS) * DEBOUNCE_MILLIS;
        edit.due(at - edit.nowMillis, EcsDeadline.LOOK_AT_ZONES, worker.cluster());
    }

    /** A container instance is not to be used, or not any more. */
    void left(Worker worker) {
        new DaemonEdits(edit).reconcileAll(worker.cluster());
    }

    /** A task has stopped: on a draining container instance its daemons may be the only ones left. */
    void taskStopped(Worker worker) {
        if (worker.status() == Worker.Status.DRAINING) {
            new DaemonEdits(edit).reconcileAll(worker.cluster());
        }
    }

    /** Reconciles the services that are balanced over zones or container instances. */
    void reconcileBalance(String cluster) {
        Cluster row = edit.clusterRows().get(cluster);
        edit.before
                .servicesOf(cluster)
                .filter(Service::active)
                .filter(service -> ZoneBalance.isOn(service) || Rebalance.budget(service, row) != null)
                .map(Service::key)
                .forEach(edit::touch);
    }
}
