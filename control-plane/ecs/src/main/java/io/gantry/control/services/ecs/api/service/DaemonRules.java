package io.gantry.control.services.ecs.api.service;

import io.gantry.control.services.ecs.api.common.ApiErrors;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.CreateServiceRequest;
import software.amazon.awssdk.services.ecs.model.DeploymentConfiguration;
import software.amazon.awssdk.services.ecs.model.DeploymentStrategy;
import software.amazon.awssdk.services.ecs.model.SchedulingStrategy;
import software.amazon.awssdk.services.ecs.model.Service;
import software.amazon.awssdk.services.ecs.model.UpdateServiceRequest;

/**
 * Validates services with the DAEMON scheduling strategy. The error messages are Gantry's own, as ECS's are not
 * documented.
 */
final class DaemonRules {
    private static final int FULL = 100;

    private DaemonRules() {}

    static boolean isDaemon(CreateServiceRequest request) {
        return request.schedulingStrategy() == SchedulingStrategy.DAEMON;
    }

    /** Validates a new service; one that is not a daemon passes. */
    static void check(CreateServiceRequest request) {
        if (isDaemon(request)) {
            check(request.desiredCount(), !request.placementStrategy().isEmpty(), request.deploymentConfiguration());
        }
    }

    static void check(Service before, UpdateServiceRequest request) {
        if (before.schedulingStrategy() == SchedulingStrategy.DAEMON) {
            check(request.desiredCount(), !request.placementStrategy().isEmpty(), request.deploymentConfiguration());
        }
    }

    private static void check(
            @Nullable Integer desired, boolean places, @Nullable DeploymentConfiguration deployments) {
        if (desired != null) {
            throw ApiErrors.invalid("The daemon scheduling strategy does not support a desired count for services."
                    + " Remove the desired count and try again.");
        }
        if (places) {
            throw ApiErrors.invalid("The daemon scheduling strategy does not support placement strategies.");
        }
        if (deployments != null
                && deployments.strategy() != null
                && deployments.strategy() != DeploymentStrategy.ROLLING) {
            throw ApiErrors.invalid(
                    "The daemon scheduling strategy supports the deployment strategy ROLLING" + " only.");
        }
        Integer maximum = deployments == null ? null : deployments.maximumPercent();
        if (maximum != null && maximum != FULL) {
            throw ApiErrors.invalid("The daemon scheduling strategy supports a maximumPercent of 100 only.");
        }
    }

    /** The default deployment configuration of a new service. */
    static DeploymentConfiguration defaultConfiguration(CreateServiceRequest request) {
        DeploymentConfiguration defaults = DeploymentRules.defaultConfiguration();
        return isDaemon(request)
                ? defaults.toBuilder()
                        .maximumPercent(FULL)
                        .minimumHealthyPercent(0)
                        .build()
                : defaults;
    }
}
