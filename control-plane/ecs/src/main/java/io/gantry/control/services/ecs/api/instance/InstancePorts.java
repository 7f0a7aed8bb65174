package io.gantry.control.services.ecs.api.instance;

import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.EcsTables;
import io.gantry.control.services.ecs.core.state.HostAddress;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.elb.api.PublishedPorts;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Tells Elastic Load Balancing which host ports belong to tasks. */
public final class InstancePorts implements PublishedPorts {
    @Override
    public @Nullable String address(State state, String instanceId, int port) {
        return state.get(EcsTables.WORKERS)
                .values()
                .filter(worker -> instanceId.equals(worker.instanceId()) && publishes(state, worker, port))
                .findFirst()
                .map(HostAddress::of)
                .orElse(null);
    }

    private static boolean publishes(State state, Worker worker, int port) {
        return ClusterState.of(state)
                .aliveOn(worker.id())
                .filter(task -> task.last() == Task.Status.RUNNING && task.attachment() == null)
                .flatMap(task -> task.containers().stream())
                .flatMap(container -> container.bindings().stream())
                .anyMatch(binding -> Objects.equals(binding.hostPort(), port));
    }
}
