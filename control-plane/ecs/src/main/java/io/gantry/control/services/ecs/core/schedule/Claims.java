package io.gantry.control.services.ecs.core.schedule;

import io.gantry.control.services.ecs.core.state.Claim;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.List;

/** Accounts for the capacity that is reserved on container instances for tasks that preempted others. */
public final class Claims {
    private Claims() {}

    /** The worker as it is for a task of a group: without what is kept for others. */
    public static Worker kept(Worker worker, String group, int priority, long nowMillis) {
        Worker left = worker;
        for (Claim claim : worker.claims()) {
            if (claim.holdsFrom(group, priority, nowMillis)) {
                List<String> gpus = left.freeGpus();
                int gpuCount = Math.min(gpus.size(), claim.footprint().gpus());
                left = left.reserving(claim.footprint(), gpus.subList(0, gpuCount));
            }
        }
        return left;
    }

    /** How many tasks of a group have room kept for them, or made, somewhere in a cluster. */
    public static int of(ClusterState state, String cluster, String group) {
        var counter = new Object() {
            int claims;
        };
        state.eachWorkerOf(cluster, worker -> counter.claims += on(worker, group, state.nowMillis()));
        return counter.claims;
    }

    static int on(Worker worker, String group, long nowMillis) {
        int own = 0;
        for (Claim claim : worker.claims()) {
            own += !claim.isMove() && claim.group().equals(group) && nowMillis < claim.untilMillis() ? 1 : 0;
        }
        return own;
    }
}
