package io.gantry.control.services.ecs.api.instance;

import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.EcsTables;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.elb.api.PublishedPorts;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Tells Elastic Load Balancing which host ports belong to tasks. */
public final class InstancePorts implements PublishedPorts {
    @Override
    public @Nullable String address(State state, String instanceId, int port) {
        boolean published =
                state.get(EcsTables.WORKERS)
                        .values()
                        .filter(worker -> instanceId.equals(worker.instanceId()))
                        .flatMap(worker -> ClusterState.of(state).aliveOn(worker.id()))
                        .filter(
                                task ->
                                        task.last() == Task.Status.RUNNING
                                                && task.attachment() == null)
                        .flatMap(task -> task.containers().stream())
                        .flatMap(container -> container.bindings().stream())
                        .anyMatch(binding -> Objects.equals(binding.hostPort(), port));
        return !published
                ? null
                : new Ec2Instances()
                        .instances(state)
                        .filter(instance -> instanceId.equals(instance.instanceId()))
                        .findFirst()
                        .map(instance -> instance.privateIpAddress())
                        .orElse(null);
    }
}
