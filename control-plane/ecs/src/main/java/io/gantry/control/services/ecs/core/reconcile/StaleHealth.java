package io.gantry.control.services.ecs.core.reconcile;

import io.gantry.control.services.ecs.core.command.ServiceCommand.CommitPlan;
import io.gantry.control.services.ecs.core.command.TaskCommand.Start;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Restricts plans while failed health checks from before a control-plane outage may be stale. Until the worker has had
 * time to report, the service only starts tasks in place of those that are gone.
 */
public final class StaleHealth {
    private StaleHealth() {}

    /** Whether an owner has an unhealthy task on a worker that may be {@code reconnecting}. */
    public static boolean affects(ClusterState state, ServiceKey owner, Predicate<Worker> reconnecting) {
        return state.aliveOf(owner)
                .filter(task -> task.wanted() && ServiceTasks.isUnhealthy(task))
                .flatMap(task -> Stream.ofNullable(state.workers().get(task.worker())))
                .anyMatch(reconnecting);
    }

    /** The part of a plan that replaces no running task; null if there is none. */
    public static @Nullable CommitPlan restrict(ClusterState state, Service service, @Nullable CommitPlan plan) {
        if (plan == null) {
            return null;
        }
        long present = state.aliveOf(service.key())
                .filter(t -> t.wanted() && !t.lost())
                .count();
        List<Start> starts = plan.starts().stream()
                .limit(Math.max(0, service.desiredCount() - present))
                .toList();
        return starts.isEmpty()
                ? null
                : new CommitPlan(
                        plan.service(), plan.basedOn(), plan.launch(), starts, List.of(), null, plan.lane(), List.of());
    }
}
