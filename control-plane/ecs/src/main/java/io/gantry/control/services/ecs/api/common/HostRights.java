package io.gantry.control.services.ecs.api.common;

import io.gantry.common.wire.WireException;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.services.ecs.core.command.RecordHostAccess;
import io.gantry.control.services.ecs.core.schedule.HostConfinement;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.HostGrants;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides whether the tasks that a caller launches get access to any host; see {@link HostConfinement}.
 *
 * @param allowed whether the caller has a permission
 */
public record HostRights(Predicate<Permission> allowed) {
    /** Those of an account's own key. */
    public static final HostRights ALL = new HostRights(_ -> true);

    /** The permission, which is one on the definition. */
    public static Permission permission(ClusterState state, String cluster, TaskDefinitionRow row) {
        return Permission.of(HostConfinement.ACTION, row.definition().taskDefinitionArn())
                .with("ecs:cluster", EcsArns.of(state).cluster(cluster));
    }

    /** The footprint of a standalone task. */
    public Footprint footprint(ClusterState state, String cluster, TaskDefinitionRow row, Footprint given) {
        return isGranted(state, cluster, row) ? given : HostConfinement.confined(given, row.definition());
    }

    /** Makes a command that deploys a definition record the caller's permission. */
    public Command deploying(ClusterState state, ServiceKey service, TaskDefinitionKey definition, Command command) {
        TaskDefinitionRow row = state.taskDefinitions().get(definition);
        if (row == null) {
            return command;
        }
        boolean granted = isGranted(state, service.cluster(), row);
        return granted && state.state().get(HostGrants.TABLE, service) == null
                ? command
                : new RecordHostAccess(service, definition, granted, command);
    }

    /** Denies the request if the caller lacks the permission, and no worker of the cluster can do without it. */
    private boolean isGranted(ClusterState state, String cluster, TaskDefinitionRow row) {
        // Nodes of the previous release know neither the command nor the requirements.
        if (!FeatureLevel.V5.isIn(state.state().level()) || allowed.test(permission(state, cluster, row))) {
            return true;
        }
        if (HostConfinement.asksForHost(row.definition())
                && registered(state, cluster).findAny().isPresent()
                && registered(state, cluster).noneMatch(HostConfinement::isDedicated)) {
            throw new WireException(
                    WireException.Kind.DENIED,
                    ("You are not authorized to perform: %s on resource: %s. The task definition asks for host access, and"
                                    + " each worker of the cluster shares its machine with a node or is in the Fargate pool.")
                            .formatted(HostConfinement.ACTION, row.definition().taskDefinitionArn()));
        }
        return false;
    }

    private static Stream<Worker> registered(ClusterState state, String cluster) {
        return state.workersOf(cluster).filter(worker -> worker.status() != Worker.Status.INACTIVE);
    }
}
