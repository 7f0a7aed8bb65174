package io.gantry.control.services.ecs.core.reconcile;

import io.gantry.common.model.TaskId;
import io.gantry.control.kernel.state.Policy;
import io.gantry.control.services.ecs.core.state.AnnouncedRestart;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.DisconnectPolicy;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.SuspectedWorker;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.servicediscovery.core.CloudMapInstances;
import java.util.ArrayList;
import java.util.HashMap;

/** Decides what happens to the tasks of a silent worker before it is lost, for both the proposal and its validation. */
public final class Suspicions {
    private static final long MIN_SILENCE_MILLIS = 6_000;

    private Suspicions() {}

    /** The silence after which a worker is suspected. It grows if the operator allows workers more silence. */
    public static long silenceMillis(ClusterState state) {
        return Math.max(MIN_SILENCE_MILLIS, state.policy().disconnectedAfterMillis() * 2 / 5);
    }

    /** What suspecting a worker would do; empty if it is suspected already, or cannot be. */
    public static SuspectedWorker of(ClusterState state, Worker worker) {
        var replaced = new ArrayList<TaskId>();
        var hidden = new ArrayList<TaskId>();
        if (state.state().actsEarly()
                && worker.leased()
                && !worker.lost()
                && !AnnouncedRestart.isInProgress(state.state(), worker)
                && state.state().get(SuspectedWorker.TABLE, worker.id()) == null) {
            var hasOthers = new HashMap<ServiceKey, Boolean>();
            for (Task task : state.aliveOn(worker.id()).toList()) {
                ServiceKey key = task.service();
                Service service = key == null ? null : state.services().get(key);
                if (service == null || !task.wanted() || task.lost() || !hasUsualDelay(task)) {
                    continue;
                }
                if (hasOthers.computeIfAbsent(service.key(), _ -> hasReachableTask(state, service, worker))) {
                    if (CloudMapInstances.hasTask(state.state(), task.id().toString())) {
                        hidden.add(task.id());
                    }
                } else if (mayRunTwice(service, task)) {
                    replaced.add(task.id());
                }
            }
        }
        return new SuspectedWorker(worker.id(), replaced, hidden);
    }

    private static boolean hasReachableTask(ClusterState state, Service service, Worker silent) {
        return state.aliveOf(service.key()).anyMatch(task -> {
            Worker host = state.workers().get(task.worker());
            return task.wanted()
                    && task.last() == Task.Status.RUNNING
                    && task.passing()
                    && host != null
                    && host.connected()
                    && !host.id().equals(silent.id());
        });
    }

    /** A service or an operator that has asked for a longer delay than the default keeps it. */
    private static boolean hasUsualDelay(Task task) {
        DisconnectPolicy loss = task.loss();
        return loss != null && loss.afterMillis() <= Policy.DEFAULT.lostAfterMillis();
    }

    private static boolean mayRunTwice(Service service, Task task) {
        DisconnectPolicy loss = task.loss();
        return loss != null
                && loss.kept()
                && !loss.wantsLease()
                && task.footprint().volume() == null
                && !service.daemon()
                && service.maximum() > service.desiredCount();
    }
}
