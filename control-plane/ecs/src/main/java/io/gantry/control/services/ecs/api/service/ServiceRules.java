package io.gantry.control.services.ecs.api.service;

import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.common.Members;
import io.gantry.control.services.ecs.api.common.Placement;
import io.gantry.control.services.ecs.api.common.Refs;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.AvailabilityZoneRebalancing;
import software.amazon.awssdk.services.ecs.model.CreateServiceRequest;
import software.amazon.awssdk.services.ecs.model.DeploymentController;
import software.amazon.awssdk.services.ecs.model.EcsException;
import software.amazon.awssdk.services.ecs.model.PropagateTags;
import software.amazon.awssdk.services.ecs.model.SchedulingStrategy;
import software.amazon.awssdk.services.ecs.model.Service;
import software.amazon.awssdk.services.ecs.model.UpdateServiceRequest;

/** Validates CreateService and UpdateService, and builds the service's configuration. */
final class ServiceRules {
    /** ECS's quota; it also keeps counts far from overflowing. */
    static final int MAX_TASKS = 5_000;

    private ServiceRules() {}

    /** Validates a new service, as far as that needs no state. */
    static void check(CreateServiceRequest request) {
        Function<String, EcsException> invalid = ApiErrors::invalid;
        ExternalRules.check(request);
        if (CodeDeployRules.isCodeDeploy(request.deploymentController())
                && !Members.isEmpty(request.serviceConnectConfiguration())) {
            throw CodeDeployRules.unsupported("Service Connect");
        }
        boolean external = ExternalRules.isExternal(request.deploymentController());
        Placement.launchType(request.launchTypeAsString(), ApiErrors::client);
        if (request.launchType() != null && !request.capacityProviderStrategy().isEmpty()) {
            throw ApiErrors.invalid("Specify either Launch Type or Capacity Provider Strategy, but not both.");
        }
        if (request.serviceName() == null || request.serviceName().isBlank()) {
            throw ApiErrors.invalid("Service name can not be blank.");
        }
        if (!Refs.NAME.matcher(request.serviceName()).matches()) {
            throw ApiErrors.invalid("Service names can have up to 255 letters, numbers, underscores and hyphens.");
        }
        if (!external
                && (request.taskDefinition() == null || request.taskDefinition().isBlank())) {
            throw ApiErrors.invalid("TaskDefinition can not be blank.");
        }
        ApiErrors.checkModel(request, invalid);
        if (!Members.isEmpty(request.role()) && request.loadBalancers().isEmpty()) {
            throw ApiErrors.invalid("'role' is only valid for services that use load balancers.");
        }
        DaemonRules.check(request);
        if (request.desiredCount() == null && !external && !DaemonRules.isDaemon(request)) {
            throw ApiErrors.invalid("desiredCount can not be null.");
        }
        if (request.desiredCount() != null) {
            checkCount(request.desiredCount());
        }
        checkController(request.deploymentController());
        checkRest(request.healthCheckGracePeriodSeconds());
        Placement.checkConstraints(request.placementConstraints());
        Placement.checkStrategies(request.placementStrategy());
    }

    /** Validates an update, as far as that needs no state. */
    static void check(UpdateServiceRequest request) {
        if (request.desiredCount() != null) {
            checkCount(request.desiredCount());
        }
        checkController(request.deploymentController());
        checkRest(request.healthCheckGracePeriodSeconds());
        Placement.checkConstraints(request.placementConstraints());
        Placement.checkStrategies(request.placementStrategy());
    }

    private static void checkCount(int desired) {
        if (desired < 0 || desired > MAX_TASKS) {
            throw ApiErrors.invalid("desiredCount must be between 0 and " + MAX_TASKS + ".");
        }
    }

    private static void checkController(@Nullable DeploymentController controller) {
        if (controller != null
                && !"ECS".equals(controller.typeAsString())
                && !ExternalRules.isExternal(controller)
                && !CodeDeployRules.isCodeDeploy(controller)) {
            throw Members.unsupported("deploymentController", controller.typeAsString(), ApiErrors::invalid);
        }
    }

    private static void checkRest(@Nullable Integer gracePeriod) {
        if (gracePeriod != null && gracePeriod < 0) {
            throw ApiErrors.invalid("healthCheckGracePeriodSeconds must be between 0 and 2147483647.");
        }
    }

    /** The configuration of a new service, with defaults. */
    static Service spec(CreateServiceRequest request, @Nullable String taskDefinition, String creator) {
        return Service.builder()
                .taskDefinition(taskDefinition)
                .deploymentConfiguration(DeploymentRules.merged(
                        DaemonRules.defaultConfiguration(request), request.deploymentConfiguration()))
                .placementConstraints(List.copyOf(request.placementConstraints()))
                .placementStrategy(List.copyOf(request.placementStrategy()))
                .loadBalancers(LoadBalancerRules.stored(request.loadBalancers()))
                .serviceRegistries(RegistryRules.stored(request.serviceRegistries()))
                .healthCheckGracePeriodSeconds(request.healthCheckGracePeriodSeconds())
                .schedulingStrategy(
                        DaemonRules.isDaemon(request) ? SchedulingStrategy.DAEMON : SchedulingStrategy.REPLICA)
                .deploymentController(request.deploymentController())
                .createdBy(creator)
                .enableECSManagedTags(Boolean.TRUE.equals(request.enableECSManagedTags()))
                .propagateTags(request.propagateTags() == null ? PropagateTags.NONE : request.propagateTags())
                .enableExecuteCommand(Boolean.TRUE.equals(request.enableExecuteCommand()))
                .availabilityZoneRebalancing(AvailabilityZoneRebalancing.DISABLED)
                .build();
    }

    /** The configuration after a change: what the request leaves out stays as it is. */
    static Service spec(Service before, UpdateServiceRequest request, @Nullable String taskDefinition) {
        Service.Builder builder = before.toBuilder()
                .taskDefinition(taskDefinition)
                .deploymentConfiguration(
                        DeploymentRules.merged(before.deploymentConfiguration(), request.deploymentConfiguration()));
        if (request.hasLoadBalancers()) {
            builder.loadBalancers(LoadBalancerRules.stored(request.loadBalancers()));
        }
        if (request.hasServiceRegistries()) {
            builder.serviceRegistries(RegistryRules.stored(request.serviceRegistries()));
        }
        if (request.hasPlacementConstraints()) {
            builder.placementConstraints(request.placementConstraints());
        }
        if (request.hasPlacementStrategy()) {
            builder.placementStrategy(request.placementStrategy());
        }
        if (request.healthCheckGracePeriodSeconds() != null) {
            builder.healthCheckGracePeriodSeconds(request.healthCheckGracePeriodSeconds());
        }
        if (request.deploymentController() != null) {
            builder.deploymentController(request.deploymentController());
        }
        if (request.enableECSManagedTags() != null) {
            builder.enableECSManagedTags(request.enableECSManagedTags());
        }
        if (request.enableExecuteCommand() != null) {
            builder.enableExecuteCommand(request.enableExecuteCommand());
        }
        if (request.propagateTags() != null) {
            builder.propagateTags(request.propagateTags());
        }
        return builder.build();
    }
}
