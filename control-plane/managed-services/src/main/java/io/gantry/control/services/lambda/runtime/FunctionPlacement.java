package io.gantry.control.services.lambda.runtime;

import io.gantry.common.acs.AcsMessage.GantryStreamMessage;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.engines.core.ServerCopy;
import io.gantry.control.services.lambda.core.FunctionRevision;
import java.util.List;

/**
 * Decides which workers may run a function; pure. In a pool without a worker of its CPU architecture any may, since
 * most code runs on both, and a request that names none gets {@code x86_64}.
 *
 * @param architecture the function's
 * @param required whether the pool has a worker of it, even one that is lost or drains
 */
record FunctionPlacement(String architecture, boolean required) {
    static FunctionPlacement of(State state, FunctionRevision revision) {
        List<String> named = revision.config().architecturesAsStrings();
        var own = new FunctionPlacement(named.isEmpty() ? "x86_64" : named.getFirst(), true);
        return new FunctionPlacement(
                own.architecture(),
                ClusterState.of(state)
                        .workers()
                        .values()
                        .anyMatch(worker -> worker.status() != Worker.Status.INACTIVE
                                && FargatePool.contains(state, worker)
                                && worker.attributes().containsKey(GantryStreamMessage.CALLS_CAPABILITY)
                                && own.allows(worker)));
    }

    boolean allows(Worker worker) {
        return !required || architecture.equals(worker.attributes().get(ServerCopy.ARCHITECTURE));
    }

    /** What a task needs of its worker. */
    List<String> attributes() {
        return required ? List.of(ServerCopy.ARCHITECTURE + '=' + architecture) : List.of();
    }

    String noRoom() {
        return "No worker%s has room for the function. Functions need a worker of the Fargate pool that runs as root, with Docker or Podman."
                .formatted(required ? " of the architecture " + architecture : "");
    }

    /** Follows the reason for which a runtime has exited. */
    String exitNote() {
        return required
                ? ""
                : " (the function is for %s, and ran on another architecture, as the Fargate pool has no such worker)"
                        .formatted(architecture);
    }
}
