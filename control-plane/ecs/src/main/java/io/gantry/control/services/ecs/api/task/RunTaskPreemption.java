package io.gantry.control.services.ecs.api.task;

import io.gantry.control.services.ecs.api.common.ApiContext;
import io.gantry.control.services.ecs.api.common.EcsRequest;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand.Launch;
import io.gantry.control.services.ecs.core.schedule.Demand;
import io.gantry.control.services.ecs.core.schedule.Preemption;
import io.gantry.control.services.ecs.core.schedule.SplitPlan;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.util.List;

/**
 * Preempts lower-priority tasks for one RunTask call. They take a while to stop, so the call waits briefly and reports
 * tasks that are still unplaced as failures. The freed resources stay reserved for a minute or more, so that a repeated
 * call gets them.
 */
final class RunTaskPreemption {
    private static final int MAX_POLLS = 25;
    private static final long POLL_INTERVAL_MILLIS = 100;

    private final ApiContext context;
    private final EcsRequest log;
    private final String cluster;
    private final Launch launch;
    private int polls;
    private boolean preempted;

    RunTaskPreemption(ApiContext context, EcsRequest log, String cluster, Launch launch) {
        this.context = context;
        this.log = log;
        this.cluster = cluster;
        this.launch = launch;
    }

    /** Stops lower-priority tasks, if there are any, for the tasks that the plan could not place. */
    void preempt(ClusterState state, SplitPlan plan) {
        List<Demand> shortages = plan.shortages();
        Preemption preemption = Preemption.plan(state, shortages, plan.places(), 0, context.random());
        preempted = preemption.coveredTasks() > 0;
        if (!preemption.evictions().isEmpty()) {
            int count = shortages.stream().mapToInt(Demand::count).sum();
            log.acceptPart(new TaskCommand.MakeRoom(cluster, launch, count, preemption.evictions()));
        }
    }

    /** Pauses briefly, and returns whether to plan again. */
    boolean await() {
        if (!preempted || polls++ >= MAX_POLLS) {
            return false;
        }
        return log.pause(POLL_INTERVAL_MILLIS);
    }
}
