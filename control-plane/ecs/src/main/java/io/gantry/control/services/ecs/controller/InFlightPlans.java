package io.gantry.control.services.ecs.controller;

import io.gantry.common.model.WorkerId;
import io.gantry.common.table.SortedTable;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.ecs.core.command.ServiceCommand.CommitPlan;
import io.gantry.control.services.ecs.core.command.TaskCommand.Start;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.HashMap;
import java.util.Map;

/**
 * Tracks the plans that are proposed but not yet applied on this node, at most one for each service. New plans treat
 * the resources of in-flight plans as reserved; otherwise all would choose the same container instances, and all but
 * one would be rejected.
 */
final class InFlightPlans {
    /** Enough starts to keep the log busy, and few enough to scan. */
    private static final int MAX_STARTS = 4_000;

    private final Map<ServiceKey, Command> plans = new HashMap<>();
    private int starts;

    boolean isEmpty() {
        return plans.isEmpty();
    }

    boolean isFull() {
        return starts >= MAX_STARTS;
    }

    boolean has(ServiceKey service) {
        return plans.containsKey(service);
    }

    void add(ServiceKey service, Command plan) {
        plans.put(service, plan);
        starts += starts(plan);
    }

    void remove(ServiceKey service) {
        Command plan = plans.remove(service);
        starts -= plan == null ? 0 : starts(plan);
    }

    void clear() {
        plans.clear();
        starts = 0;
    }

    private static int starts(Command command) {
        return command instanceof CommitPlan plan ? plan.starts().size() : 0;
    }

    /** The state for planners, in which container instances have the resources of in-flight plans reserved. */
    ClusterState withReservations(ClusterState state) {
        if (starts == 0) {
            return state;
        }
        var workers = state.workers().edit();
        for (Command command : plans.values()) {
            if (command instanceof CommitPlan plan && isPending(state, plan)) {
                plan.starts().forEach(start -> reserve(workers, plan, start));
            }
        }
        return state.planning(workers.done());
    }

    /** Whether the plan is not applied in that state yet, and will not be rejected as stale. */
    private static boolean isPending(ClusterState state, CommitPlan plan) {
        Service service = state.services().get(plan.service());
        return service != null && service.version() == plan.basedOn();
    }

    private static void reserve(SortedTable.Editor<WorkerId, Worker> workers, CommitPlan plan, Start start) {
        Worker worker = workers.get(start.worker());
        if (worker != null) {
            String group = plan.launch().group();
            workers.put(worker.id(), worker.expecting(plan.launch().footprint(), group));
        }
    }
}
