package io.gantry.control.services.ecs.api.instance;

import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.common.EcsArns;
import io.gantry.control.services.ecs.api.common.EcsRequest;
import io.gantry.control.services.ecs.api.common.Refs;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Worker;
import software.amazon.awssdk.services.ecs.model.MissingVersionException;
import software.amazon.awssdk.services.ecs.model.NoUpdateAvailableException;
import software.amazon.awssdk.services.ecs.model.UpdateContainerAgentRequest;
import software.amazon.awssdk.services.ecs.model.UpdateContainerAgentResponse;

/** Serves UpdateContainerAgent. Agents are installed and upgraded on their hosts, so no update is ever available. */
public final class AgentUpdates {
    private final EcsRequest log;

    public AgentUpdates(EcsRequest log) {
        this.log = log;
    }

    public UpdateContainerAgentResponse update(UpdateContainerAgentRequest request) {
        ClusterState state = log.fresh();
        var refs = new Refs(EcsArns.of(state));
        String cluster = refs.cluster(state, request.cluster()).name();
        Worker worker = ContainerInstances.find(state, refs.instance(cluster, request.containerInstance()), cluster);
        if (worker == null) {
            throw ApiErrors.invalid("The specified container instance does not exist.");
        }
        if (worker.status() == Worker.Status.INACTIVE) {
            throw ApiErrors.client("The specified container instance is inactive. Specify an active container"
                    + " instance and try again.");
        }
        Worker.AgentVersion agent = worker.agent();
        if (agent == null || agent.version() == null) {
            throw MissingVersionException.builder()
                    .message("The container agent does not report its version, so it cannot be" + " updated.")
                    .build();
        }
        throw NoUpdateAvailableException.builder()
                .message("There is no update available for your container agent.")
                .build();
    }
}
