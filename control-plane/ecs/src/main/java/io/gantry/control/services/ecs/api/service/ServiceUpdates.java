package io.gantry.control.services.ecs.api.service;

import io.gantry.common.model.IdSource;
import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.common.EcsArns;
import io.gantry.control.services.ecs.api.common.LaunchVolumeRules;
import io.gantry.control.services.ecs.api.common.NetworkRules;
import io.gantry.control.services.ecs.api.common.Refs;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.rollout.Controllers;
import io.gantry.control.services.ecs.core.rollout.Revisions;
import io.gantry.control.services.ecs.core.state.Cluster;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.ServiceVolumes;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import java.util.Objects;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ecs.model.UpdateServiceRequest;

/** Validates an UpdateService request and builds its command, for the operation and for {@code gantry plan}. */
public final class ServiceUpdates {
    private ServiceUpdates() {}

    /** Throws the error of UpdateService if the request is invalid. */
    public static ServiceCommand.UpdateService command(ClusterState state, UpdateServiceRequest request, IdSource ids) {
        ServiceRules.check(request);
        EcsArns names = EcsArns.of(state);
        var refs = new Refs(names);
        Cluster cluster = refs.cluster(state, request.cluster());
        ServiceKey key = refs.service(cluster.name(), request.service());
        Service service = Services.active(state, key);
        if (request.deploymentController() == null
                ? service.codeDeploy()
                : CodeDeployRules.isCodeDeploy(request.deploymentController())) {
            return underCodeDeploy(state, service, request);
        }
        if (staysExternal(service, request)) {
            return external(service, request);
        }
        TaskDefinitionKey running = running(service);
        var before = service.external() ? ExternalRules.withEcsController(service.spec()) : service.spec();
        DaemonRules.check(before, request);
        TaskDefinitionKey wanted = request.taskDefinition() == null
                ? running
                : refs.activeDefinition(state, request.taskDefinition()).key();
        TaskDefinitionRow row = state.taskDefinitions().get(wanted);
        var capacity = ServiceCapacity.after(before, request, row);
        var network = row == null
                ? before.networkConfiguration()
                : NetworkRules.update(
                        state,
                        before.networkConfiguration(),
                        request.networkConfiguration(),
                        row.definition(),
                        capacity.choice());
        var spec = RebalancingRules.change(
                capacity.on(ServiceRules.spec(before, request, names.taskDefinition(wanted)).toBuilder()
                        .networkConfiguration(network)
                        .build()),
                request.availabilityZoneRebalancing());
        spec = ServiceConnectRules.configured(state, cluster, spec, request.serviceConnectConfiguration());
        spec = LaunchVolumeRules.ofService(
                state, spec, request.hasVolumeConfigurations() ? request.volumeConfigurations() : null, row);
        boolean deploys = service.external()
                || !wanted.equals(running)
                || Revisions.differ(service.spec(), spec)
                || Boolean.TRUE.equals(request.forceNewDeployment());
        // A service whose target group is gone can still be scaled in.
        if (row != null && (deploys || request.deploymentConfiguration() != null)) {
            LoadBalancerRules.validate(state, spec, row.definition());
            ServiceConnectRules.validate(spec, row.definition());
            RegistryRules.validate(state, spec.serviceRegistries(), row.definition());
        }
        return new ServiceCommand.UpdateService(
                key,
                service.version(),
                spec,
                Objects.requireNonNullElse(request.desiredCount(), service.desiredCount()),
                wanted,
                deploys ? ids.deployment() : 0);
    }

    /** The task definition of the primary deployment or task set. */
    private static TaskDefinitionKey running(Service service) {
        String wrong = Controllers.refusal(service, false);
        Deployment present = service.external() ? service.primarySet() : service.primary();
        if (wrong != null || present == null) {
            throw ApiErrors.invalid(String.valueOf(wrong));
        }
        return present.taskDefinition();
    }

    /** Whether the service has the EXTERNAL controller after the update. */
    private static boolean staysExternal(Service service, UpdateServiceRequest request) {
        return request.deploymentController() == null
                ? service.external()
                : ExternalRules.isExternal(request.deploymentController());
    }

    private static ServiceCommand.UpdateService external(Service service, UpdateServiceRequest request) {
        ExternalRules.check(service.spec(), service.external(), request);
        var before = service.external() ? service.spec() : ExternalRules.withoutTaskSetMembers(service.spec());
        return withTaskSets(service, before, request);
    }

    private static ServiceCommand.UpdateService underCodeDeploy(
            ClusterState state, Service service, UpdateServiceRequest request) {
        EcsArns names = EcsArns.of(state);
        String definition = request.taskDefinition() == null
                ? null
                : names.taskDefinition(new Refs(names)
                        .activeDefinition(state, request.taskDefinition())
                        .key());
        CodeDeployRules.validate(service.spec(), request, definition);
        var update = withTaskSets(service, service.spec(), request);
        CodeDeployRules.validate(update.spec());
        return update;
    }

    private static ServiceCommand.UpdateService withTaskSets(
            Service service, software.amazon.awssdk.services.ecs.model.Service before, UpdateServiceRequest request) {
        if (!request.volumeConfigurations().isEmpty()
                || !ServiceVolumes.of(service.spec()).isEmpty()) {
            throw ApiErrors.invalid("Volume configurations need the ECS deployment controller.");
        }
        var spec = RebalancingRules.change(
                ServiceRules.spec(before, request, before.taskDefinition()), request.availabilityZoneRebalancing());
        service.deployments().stream()
                .flatMap(each -> Stream.ofNullable(each.set()))
                .forEach(set -> TaskSetRules.check(set, spec.placementConstraints(), spec.placementStrategy()));
        return new ServiceCommand.UpdateService(
                service.key(),
                service.version(),
                spec,
                Objects.requireNonNullElse(request.desiredCount(), service.desiredCount()),
                null,
                0);
    }
}
