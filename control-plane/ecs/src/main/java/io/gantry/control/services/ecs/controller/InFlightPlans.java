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
 * Steps that have been proposed and not been applied here yet, one for each service at most. Plans that are made
 * meanwhile take their room for gone: else all of them would choose the same places, and all but one would have to be
 * made again.
 */
final class InFlightPlans {
    /** So many starts are enough to keep the log busy, and few enough to be looked through. */
    private static final int MOST_STARTS = 4_000;

    private final Map<ServiceKey, Command> plans = new HashMap<>();
    private int starts;

    boolean isEmpty() {
        return plans.isEmpty();
    }

    boolean isFull() {
        return starts >= MOST_STARTS;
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

    /** A state as planners should see it, in which machines have the tasks that they will get. */
    ClusterState ahead(ClusterState state) {
        if (starts == 0) {
            return state;
        }
        var workers = state.workers().edit();
        for (Command command : plans.values()) {
            if (command instanceof CommitPlan plan && isToCome(state, plan)) {
                plan.starts().forEach(start -> reserve(workers, plan, start));
            }
        }
        return state.planning(workers.done());
    }

    /** Whether the plan has not been judged in that state, and will not be refused as stale. */
    private static boolean isToCome(ClusterState state, CommitPlan plan) {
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
