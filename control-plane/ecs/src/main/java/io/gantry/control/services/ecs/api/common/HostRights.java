package io.gantry.control.services.ecs.api.common;

import io.gantry.common.wire.WireException;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.services.ecs.core.command.RecordHostAccess;
import io.gantry.control.services.ecs.core.schedule.Fit;
import io.gantry.control.services.ecs.core.schedule.HostConfinement;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.HostGrants;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.function.Predicate;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ecs.model.Compatibility;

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
        if (!granted && losesTasks(state, service, row)) {
            throw denied(row, "The daemon runs on workers where it has access to the data of others.");
        }
        return granted && state.state().get(HostGrants.TABLE, service) == null
                ? command
                : new RecordHostAccess(service, definition, granted, command);
    }

    /** Denies a command in a task that has access to the data of others, unless the caller has the permission. */
    public void requireToEnter(ClusterState state, Task task) {
        TaskDefinitionRow row = state.taskDefinitions().get(task.taskDefinition());
        Worker worker = state.workers().get(task.worker());
        if (row != null
                && worker != null
                && HostConfinement.needsAction(worker, row.definition())
                && !allowed.test(permission(state, task.cluster(), row))) {
            throw denied(row, "The task has access to its host.");
        }
    }

    /** Denies the request if the caller lacks the permission, and each worker that suits the definition needs it. */
    private boolean isGranted(ClusterState state, String cluster, TaskDefinitionRow row) {
        // Nodes of the previous release know neither the command nor the requirements.
        if (!FeatureLevel.V5.isIn(state.state().level()) || allowed.test(permission(state, cluster, row))) {
            return true;
        }
        if (candidates(state, cluster, row).noneMatch(worker -> !HostConfinement.needsAction(worker, row.definition()))
                && candidates(state, cluster, row).findAny().isPresent()) {
            throw denied(
                    row,
                    "Its tasks would have access to their host, and each worker that can run them shares its machine with a node or is in the Fargate pool.");
        }
        return false;
    }

    private static Stream<Worker> candidates(ClusterState state, String cluster, TaskDefinitionRow row) {
        boolean pooled = row.definition().compatibilities().contains(Compatibility.FARGATE);
        return (pooled ? state.workers().values() : state.workersOf(cluster))
                .filter(worker ->
                        worker.status() != Worker.Status.INACTIVE && Fit.hasAttributes(worker, row.footprint()));
    }

    /** A daemon stops its tasks on the workers that its definition may not use. */
    private static boolean losesTasks(ClusterState state, ServiceKey service, TaskDefinitionRow row) {
        return (service.isDaemon() || state.daemons().get(service) != null)
                && state.aliveOf(service)
                        .flatMap(task -> Stream.ofNullable(state.workers().get(task.worker())))
                        .anyMatch(worker -> HostConfinement.isReserved(worker, row));
    }

    private static WireException denied(TaskDefinitionRow row, String reason) {
        return new WireException(
                WireException.Kind.DENIED,
                "You are not authorized to perform: %s on resource: %s. %s"
                        .formatted(HostConfinement.ACTION, row.definition().taskDefinitionArn(), reason));
    }
}
