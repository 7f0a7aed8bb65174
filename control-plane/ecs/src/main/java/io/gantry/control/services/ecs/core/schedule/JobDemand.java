package io.gantry.control.services.ecs.core.schedule;

import io.gantry.control.services.ecs.core.capacity.Capacity;
import io.gantry.control.services.ecs.core.command.TaskCommand.Launch;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.DisconnectPolicy;
import io.gantry.control.services.ecs.core.state.Job;
import org.jspecify.annotations.Nullable;

/** Converts a waiting job to a demand for the planner, and to launch settings for apply. */
public final class JobDemand {
    private JobDemand() {}

    /** So many places for tasks like this one, in a state that has its cluster. */
    public static Demand of(ClusterState state, Job job, int count) {
        Job.Ask ask = job.ask();
        String provider = job.provision() == null ? null : job.provision().provider();
        return new Demand(
                job.cluster(),
                ask.footprint(),
                count,
                ask.group(),
                ask.constraints(),
                ask.strategies(),
                Capacity.of(ask.launchType(), provider),
                Preference.of(ask.tags(), state.clusters().get(job.cluster())));
    }

    /**
     * What it is launched with.
     *
     * @param loss when it is given up because nothing is heard of its worker; null for never
     */
    public static Launch launch(Job.Ask ask, @Nullable DisconnectPolicy loss) {
        return new Launch(
                ask.group(),
                ask.startedBy(),
                ask.launchType(),
                ask.overrides(),
                ask.executeCommand(),
                ask.tags(),
                Constraints.isDistinct(ask.constraints()),
                ask.footprint(),
                loss,
                Constraints.expressions(ask.constraints()),
                ask.launchedBy());
    }
}
