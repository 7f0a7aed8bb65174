package io.gantry.control.services.ecs.api.service;

import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.common.Members;
import io.gantry.control.services.ecs.core.connect.ServiceConnectSpec;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.DeploymentController;
import software.amazon.awssdk.services.ecs.model.DeploymentControllerType;
import software.amazon.awssdk.services.ecs.model.NetworkConfiguration;
import software.amazon.awssdk.services.ecs.model.SchedulingStrategy;
import software.amazon.awssdk.services.ecs.model.Service;
import software.amazon.awssdk.services.ecs.model.UpdateServiceRequest;

/** Validates services that have the {@code CODE_DEPLOY} deployment controller. */
final class CodeDeployRules {
    private CodeDeployRules() {}

    static boolean isCodeDeploy(@Nullable DeploymentController controller) {
        return controller != null && controller.type() == DeploymentControllerType.CODE_DEPLOY;
    }

    /** Validates the configuration of a service; one with another controller passes. */
    static void validate(Service spec) {
        if (!isCodeDeploy(spec.deploymentController())) {
            return;
        }
        if (spec.schedulingStrategy() == SchedulingStrategy.DAEMON) {
            throw unsupported("the DAEMON scheduling strategy");
        }
        if (ServiceConnectSpec.enabled(spec) != null) {
            throw unsupported("Service Connect");
        }
        ExternalRules.rejectEcsOnlyFeatures(spec.deploymentConfiguration());
        if (spec.loadBalancers().size() != 1 || spec.loadBalancers().getFirst().advancedConfiguration() != null) {
            throw ApiErrors.invalid(
                    "The CODE_DEPLOY deployment controller requires exactly one load balancer, without advancedConfiguration.");
        }
    }

    static RuntimeException unsupported(String feature) {
        return ApiErrors.invalid("The CODE_DEPLOY deployment controller type is not supported for services using %s."
                .formatted(feature));
    }

    /**
     * Rejects changes that need new tasks. A member may repeat its current value.
     *
     * @param taskDefinition the ARN of the task definition in the request, or null
     */
    static void validate(Service before, UpdateServiceRequest request, @Nullable String taskDefinition) {
        if (Boolean.TRUE.equals(request.forceNewDeployment())) {
            throw needsDeployment("Cannot force a new deployment");
        }
        if (!Members.isEmpty(request.serviceConnectConfiguration())) {
            throw unsupported("Service Connect");
        }
        requireUnchanged("task definition", before.taskDefinition(), taskDefinition);
        requireUnchanged("platform version", before.platformVersion(), request.platformVersion());
        requireUnchanged(
                "network parameters", network(before.networkConfiguration()), network(request.networkConfiguration()));
        requireUnchanged(
                "load balancers", before.loadBalancers(), request.hasLoadBalancers() ? request.loadBalancers() : null);
        requireUnchanged(
                "service registries",
                before.serviceRegistries(),
                request.hasServiceRegistries() ? request.serviceRegistries() : null);
        requireUnchanged(
                "capacity provider strategy",
                before.capacityProviderStrategy(),
                request.hasCapacityProviderStrategy() ? request.capacityProviderStrategy() : null);
    }

    /** The network in a form that ignores order and omitted defaults. */
    private static @Nullable List<Object> network(@Nullable NetworkConfiguration network) {
        var vpc = network == null ? null : network.awsvpcConfiguration();
        return vpc == null
                ? null
                : List.of(
                        new TreeSet<>(vpc.subnets()),
                        new TreeSet<>(vpc.securityGroups()),
                        "ENABLED".equals(vpc.assignPublicIpAsString()));
    }

    private static void requireUnchanged(String name, @Nullable Object current, @Nullable Object given) {
        if (given != null && !given.equals(current)) {
            throw needsDeployment("Unable to update " + name);
        }
    }

    private static RuntimeException needsDeployment(String problem) {
        return ApiErrors.invalid(
                problem
                        + " on services with a CODE_DEPLOY deployment controller. Use AWS CodeDeploy to trigger a new deployment.");
    }
}
