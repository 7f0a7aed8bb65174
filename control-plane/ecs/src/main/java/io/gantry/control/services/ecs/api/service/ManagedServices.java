package io.gantry.control.services.ecs.api.service;

import io.gantry.common.acs.AcsMessage;
import io.gantry.common.model.IdSource;
import io.gantry.common.model.ManagedTasks;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.ecs.api.common.EcsArns;
import io.gantry.control.services.ecs.api.definition.TaskDefinitionRules;
import io.gantry.control.services.ecs.core.capacity.Capacity;
import io.gantry.control.services.ecs.core.capacity.Platform;
import io.gantry.control.services.ecs.core.command.ClusterCommand;
import io.gantry.control.services.ecs.core.command.DefinitionCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.reconcile.Launches;
import io.gantry.control.services.ecs.core.schedule.Demand;
import io.gantry.control.services.ecs.core.schedule.Preference;
import io.gantry.control.services.ecs.core.schedule.SplitPlan;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Provision;
import io.gantry.control.services.ecs.core.state.ServiceVolumes;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.Cluster;
import software.amazon.awssdk.services.ecs.model.CreateServiceRequest;
import software.amazon.awssdk.services.ecs.model.LaunchType;
import software.amazon.awssdk.services.ecs.model.PlacementConstraint;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.RunTaskRequest;
import software.amazon.awssdk.services.ecs.model.Service;

/**
 * Builds what ECS stores for {@link ManagedTasks}. They run on the Fargate pool, without Fargate's rules for sizes and
 * placement.
 */
public final class ManagedServices {
    private ManagedServices() {}

    public static Command createCluster() {
        return new ClusterCommand.CreateCluster(
                Cluster.builder().clusterName(ManagedTasks.CLUSTER).build());
    }

    /** Registers a definition in the request's family, after {@link ManagedTasks#PREFIX}. */
    public static Command register(RegisterTaskDefinitionRequest request) {
        var checked = TaskDefinitionRules.check(request);
        return new DefinitionCommand.RegisterTaskDefinition(
                checked.definition().toBuilder()
                        .family(ManagedTasks.PREFIX + request.family())
                        .build(),
                List.of(),
                checked.footprint());
    }

    public static Service spec(ClusterState state, CreateServiceRequest request, TaskDefinitionKey definition) {
        EcsArns names = EcsArns.of(state);
        return ServiceVolumes.storedIn(
                ServiceRules.spec(request, names.taskDefinition(definition), names.root()).toBuilder()
                        .launchType(LaunchType.FARGATE)
                        .platformVersion("LATEST")
                        .networkConfiguration(request.networkConfiguration())
                        .build(),
                request.volumeConfigurations());
    }

    /** Requires a worker that serves calls to its tasks. */
    public static PlacementConstraint servingCalls() {
        return PlacementConstraint.builder()
                .type("memberOf")
                .expression("attribute:" + AcsMessage.GantryStreamMessage.CALLS_CAPABILITY + " exists")
                .build();
    }

    public static Command delete(TaskDefinitionKey key) {
        return Command.Atomic.of(List.of(
                new DefinitionCommand.DeregisterTaskDefinition(key),
                new DefinitionCommand.DeleteTaskDefinitions(List.of(key))));
    }

    /**
     * Places one task with a request's group, starter and network; null unless there is room for its count.
     *
     * @param attributes what its worker must have besides those of the definition
     */
    public static TaskCommand.@Nullable RunTasks place(
            ClusterState state,
            TaskDefinitionRow definition,
            RunTaskRequest request,
            List<String> attributes,
            IdSource ids,
            RandomGenerator random) {
        var footprint = definition
                .footprint()
                .in(request.networkConfiguration())
                .requiring(AcsMessage.GantryStreamMessage.CALLS_CAPABILITY);
        for (String attribute : attributes) {
            footprint = footprint.requiring(attribute);
        }
        var demand = new Demand(
                ManagedTasks.CLUSTER,
                footprint,
                request.count(),
                request.group(),
                List.of(),
                List.of(),
                Capacity.of("FARGATE", null),
                Preference.of(List.of(), null));
        var launch = new TaskCommand.Launch(
                request.group(),
                request.startedBy(),
                "FARGATE",
                null,
                false,
                List.of(),
                false,
                footprint,
                null,
                List.of());
        var starts = SplitPlan.of(state, demand, null, random).places().stream()
                .map(place -> new TaskCommand.Start(
                        ids.task(),
                        place.worker(),
                        Launches.containers(definition, ids),
                        new Provision(null, Platform.of("FARGATE", null), false)))
                .toList();
        return starts.size() < request.count()
                ? null
                : new TaskCommand.RunTasks(
                        ManagedTasks.CLUSTER, definition.key(), null, "", false, launch, List.of(starts.getFirst()));
    }
}
