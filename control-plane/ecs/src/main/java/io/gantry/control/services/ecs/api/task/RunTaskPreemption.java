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
 * Room that one request to run tasks has made for it by stopping less important ones. Those take a while to stop: the
 * request waits for them for a moment, and what is still without room then has failed. The room is kept for a minute or
 * more, so that the same request finds it.
 */
final class RunTaskPreemption {
    private static final int MOST_LOOKS = 25;
    private static final long BETWEEN_MILLIS = 100;

    private final ApiContext context;
    private final EcsRequest quorum;
    private final String cluster;
    private final Launch launch;
    private int looks;
    private boolean made;

    RunTaskPreemption(ApiContext context, EcsRequest quorum, String cluster, Launch launch) {
        this.context = context;
        this.quorum = quorum;
        this.cluster = cluster;
        this.launch = launch;
    }

    /** Has less important tasks stopped, if there are any, for what found no room. */
    void make(ClusterState state, SplitPlan plan) {
        List<Demand> shortages = plan.shortages();
        Preemption preemption = Preemption.plan(state, shortages, plan.places(), 0, context.random());
        made = preemption.helped() > 0;
        if (!preemption.evictions().isEmpty()) {
            int count = shortages.stream().mapToInt(Demand::count).sum();
            quorum.acceptPart(new TaskCommand.MakeRoom(cluster, launch, count, preemption.evictions()));
        }
    }

    /** Whether it is worth looking again; returns after a moment. */
    boolean await() {
        if (!made || looks++ >= MOST_LOOKS) {
            return false;
        }
        return quorum.pause(BETWEEN_MILLIS);
    }
}
