package io.gantry.control.services.cloudformation.types.ecs;

import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.Deployment;
import software.amazon.awssdk.services.ecs.model.DeploymentRolloutState;
import software.amazon.awssdk.services.ecs.model.DescribeServicesRequest;
import software.amazon.awssdk.services.ecs.model.DescribeServicesResponse;
import software.amazon.awssdk.services.ecs.model.ListServiceDeploymentsRequest;
import software.amazon.awssdk.services.ecs.model.ListServiceDeploymentsResponse;
import software.amazon.awssdk.services.ecs.model.Service;
import software.amazon.awssdk.services.ecs.model.ServiceDeploymentBrief;
import software.amazon.awssdk.services.ecs.model.StabilityStatus;
import software.amazon.awssdk.services.ecs.model.TaskSet;

/** Follows the deployment of the ECS service whose ARN is a resource's id. */
final class EcsDeployments {
    /** The attribute with the id of the awaited deployment; empty for a service with task sets. */
    private static final String WATCHED = "WatchedDeployment";

    private EcsDeployments() {}

    static @Nullable String cluster(ResourceContext context) {
        return context.properties().text("Cluster");
    }

    /** Makes {@link #isSteady} wait for the primary deployment. */
    static void watch(ResourceContext context, Service service) {
        context.setAttribute(
                WATCHED,
                service.deployments().isEmpty()
                        ? ""
                        : service.deployments().getFirst().id());
    }

    /** Makes {@link #isSteady} wait for nothing. */
    static void unwatch(ResourceContext context) {
        context.attributes().remove(WATCHED);
    }

    static boolean hasFailed(Service service) {
        return !service.deployments().isEmpty()
                && service.deployments().getFirst().rolloutState() == DeploymentRolloutState.FAILED;
    }

    /** Throws if the watched deployment failed or was rolled back. */
    static boolean isSteady(ResourceContext context) {
        if (!context.attributes().has(WATCHED)) {
            return true;
        }
        Service service = describe(context);
        if (service == null || !"ACTIVE".equals(service.status())) {
            throw new ResourceException("The service was deleted before it became steady.");
        }
        if (service.deployments().isEmpty()) {
            return service.taskSets().stream().allMatch(EcsDeployments::isSteady);
        }
        Deployment primary = service.deployments().getFirst();
        if (!primary.id().equals(context.attribute(WATCHED))) {
            failIfRolledBack(context);
        }
        if (hasFailed(service)) {
            throw new ResourceException(primary.rolloutStateReason());
        }
        return primary.rolloutState() == DeploymentRolloutState.COMPLETED
                && primary.runningCount().equals(primary.desiredCount());
    }

    static boolean isSteady(TaskSet set) {
        return set.stabilityStatus() == StabilityStatus.STEADY_STATE;
    }

    /** Another deployment is the primary one after a rollback, and after someone else's update. */
    private static void failIfRolledBack(ResourceContext context) {
        var request = ListServiceDeploymentsRequest.builder()
                .cluster(cluster(context))
                .service(context.id())
                .maxResults(1);
        for (ServiceDeploymentBrief latest :
                context.call(request, ListServiceDeploymentsResponse.class).serviceDeployments()) {
            if (latest.statusAsString().startsWith("ROLLBACK_")) {
                throw new ResourceException(
                        Objects.requireNonNullElse(latest.statusReason(), "The deployment was rolled back."));
            }
        }
    }

    /** A deleted service becomes inactive when its last task has stopped. */
    static boolean isInactive(ResourceContext context) {
        Service service = describe(context);
        return service == null || "INACTIVE".equals(service.status());
    }

    static @Nullable Service describe(ResourceContext context) {
        var request =
                DescribeServicesRequest.builder().cluster(cluster(context)).services(context.id());
        List<Service> found =
                context.call(request, DescribeServicesResponse.class).services();
        return found.isEmpty() ? null : found.getFirst();
    }
}
