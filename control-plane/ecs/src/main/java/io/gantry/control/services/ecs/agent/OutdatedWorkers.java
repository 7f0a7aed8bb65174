package io.gantry.control.services.ecs.agent;

import io.gantry.common.model.WorkerId;
import io.gantry.control.services.ecs.core.command.SetImpairment;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.core.state.Worker.AgentVersion;
import org.jspecify.annotations.Nullable;

/**
 * Refuses Gantry's workers of releases that are too old for this one. Such a worker keeps its session, because without
 * renewed leases it would stop its fenced tasks. It is marked as impaired, so it gets no new tasks and the API says
 * why.
 */
public final class OutdatedWorkers {
    private static final String RELEASES = "0\\.[123]\\..*";

    private OutdatedWorkers() {}

    /** Whether the worker's latest session is that of a refused release. */
    public static boolean includes(@Nullable Worker worker) {
        return worker != null && refusal(worker.agent()) != null;
    }

    /** The reason and the upgrade step; null for a supported release, and for Amazon's agent. */
    static @Nullable String refusal(@Nullable AgentVersion agent) {
        return agent != null
                        && "gantry".equals(agent.hash())
                        && String.valueOf(agent.version()).matches(RELEASES)
                ? "the worker's release %s is too old for the nodes. Install their release on its machine and restart the worker, which keeps its tasks running"
                        .formatted(agent.version())
                : null;
    }

    /**
     * The command that must precede the agent's session, if any: it marks the worker, or ends that after its upgrade.
     */
    static @Nullable SetImpairment before(WorkerId id, @Nullable Worker worker, AgentVersion agent) {
        String refusal = refusal(agent);
        return refusal != null || includes(worker) ? new SetImpairment(id, refusal) : null;
    }
}
