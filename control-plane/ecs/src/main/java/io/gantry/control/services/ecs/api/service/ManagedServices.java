package io.gantry.control.services.ecs.api.service;

import io.gantry.common.model.ManagedTasks;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.ecs.api.common.EcsArns;
import io.gantry.control.services.ecs.api.definition.TaskDefinitionRules;
import io.gantry.control.services.ecs.core.command.ClusterCommand;
import io.gantry.control.services.ecs.core.command.DefinitionCommand;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.ServiceVolumes;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import java.util.List;
import software.amazon.awssdk.services.ecs.model.Cluster;
import software.amazon.awssdk.services.ecs.model.CreateServiceRequest;
import software.amazon.awssdk.services.ecs.model.LaunchType;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.Service;

/**
 * Builds what ECS stores for {@link ManagedTasks}. They run on the Fargate pool, without Fargate's
 * rules for sizes and placement.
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

    public static Service spec(
            ClusterState state, CreateServiceRequest request, TaskDefinitionKey definition) {
        EcsArns names = EcsArns.of(state);
        return ServiceVolumes.storedIn(
                ServiceRules.spec(request, names.taskDefinition(definition), names.root())
                        .toBuilder()
                        .launchType(LaunchType.FARGATE)
                        .platformVersion("LATEST")
                        .networkConfiguration(request.networkConfiguration())
                        .build(),
                request.volumeConfigurations());
    }
}
