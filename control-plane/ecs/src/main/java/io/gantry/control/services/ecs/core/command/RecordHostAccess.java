package io.gantry.control.services.ecs.core.command;

import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.HostGrants;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Applies a command that deploys a definition and, if it succeeds, updates the service's {@link HostGrants}.
 *
 * @param granted whether the caller may give tasks host access
 */
public record RecordHostAccess(ServiceKey service, TaskDefinitionKey definition, boolean granted, Command command)
        implements Command {
    /** How many definitions that are not in use keep their grant, for a rollback. */
    private static final int MAX_UNUSED = 16;

    /** Answers with the reply of the command. */
    public static Reply apply(Tx tx, RecordHostAccess wrapper) {
        List<TaskDefinitionKey> before = grantsBefore(ClusterState.of(tx.before()), wrapper.service());
        Reply reply = tx.apply(wrapper.command());
        if (RecordLauncher.hasDeployed(tx, reply)) {
            var grants = new ArrayList<>(before);
            if (wrapper.granted()) {
                grants.remove(wrapper.definition());
                grants.add(wrapper.definition());
            }
            tx.put(HostGrants.TABLE, new HostGrants(wrapper.service(), grants));
        }
        return reply;
    }

    /** What runs already keeps its access. A new service gets none from a deleted one of its name. */
    private static List<TaskDefinitionKey> grantsBefore(ClusterState state, ServiceKey key) {
        Service service = state.services().get(key);
        if (service == null
                ? state.managed().daemons().get(key) == null
                : service.status() != Service.LifeStatus.ACTIVE) {
            return List.of();
        }
        Stream<TaskDefinitionKey> deployed = service == null
                ? Stream.empty()
                : service.deployments().stream().map(Deployment::taskDefinition);
        List<TaskDefinitionKey> used = Stream.concat(state.aliveOf(key).map(Task::taskDefinition), deployed)
                .distinct()
                .toList();
        HostGrants row = state.state().get(HostGrants.TABLE, key);
        if (row == null) {
            return used;
        }
        List<TaskDefinitionKey> all = row.definitions();
        return all.stream()
                .filter(each -> used.contains(each) || all.indexOf(each) >= all.size() - MAX_UNUSED)
                .toList();
    }
}
