package io.gantry.control.services.ecs.core.reconcile;

import io.gantry.common.model.IdSource;
import io.gantry.common.model.TaskId;
import io.gantry.control.kernel.state.LostHistory;
import io.gantry.control.services.ecs.core.capacity.Capacity;
import io.gantry.control.services.ecs.core.command.InventoryCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.CapacityProviderStrategyItem;

/** Plans how a service takes over a task that it started in a history which is lost. */
public final class TaskAdoption {
    private TaskAdoption() {}

    /** Null unless the state has the service, and would start that task definition for it. */
    public static InventoryCommand.@Nullable AdoptTask plan(
            ClusterState state,
            Worker worker,
            ServiceKey key,
            TaskId id,
            String definitionName,
            InventoryCommand.Existing existing) {
        long createdAtMillis = IdSource.millisOf(id.high());
        Service service = state.services().get(key);
        if (service == null || !service.active() || !LostHistory.covers(state.state(), createdAtMillis)) {
            return null;
        }
        for (Service lane : Lanes.of(service)) {
            TaskDefinitionRow definition =
                    state.taskDefinitions().get(lane.primary().taskDefinition());
            // A later deployment can have another definition with the same revision number.
            if (definition != null
                    && definition.key().toString().equals(definitionName)
                    && lane.primary().createdAtMillis() <= createdAtMillis) {
                return new InventoryCommand.AdoptTask(
                        service.key(),
                        Lanes.number(lane),
                        lane.primary().number(),
                        Launches.of(state, lane, definition),
                        new TaskCommand.Start(
                                id,
                                worker.id(),
                                Launches.containers(definition, name -> containerId(id, name)),
                                Launches.provision(lane, provider(lane, worker), false)),
                        existing);
            }
        }
        return null;
    }

    /** The id that the container first had is lost. */
    private static UUID containerId(TaskId task, String name) {
        return new UUID(task.high() + name.hashCode(), task.low());
    }

    private static @Nullable String provider(Service lane, Worker worker) {
        String launchType = Launches.launchType(lane.spec());
        return lane.spec().capacityProviderStrategy().stream()
                .map(CapacityProviderStrategyItem::capacityProvider)
                .filter(provider -> Capacity.of(launchType, provider).has(worker))
                .findFirst()
                .orElse(null);
    }
}
