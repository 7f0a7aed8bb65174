package io.gantry.control.services.cloudformation.types.ecs;

import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.Deployment;
import software.amazon.awssdk.services.ecs.model.DeploymentRolloutState;
import software.amazon.awssdk.services.ecs.model.DescribeServicesRequest;
import software.amazon.awssdk.services.ecs.model.DescribeServicesResponse;
import software.amazon.awssdk.services.ecs.model.ListServiceDeploymentsRequest;
import software.amazon.awssdk.services.ecs.model.ListServiceDeploymentsResponse;
import software.amazon.awssdk.services.ecs.model.Service;
import software.amazon.awssdk.services.ecs.model.ServiceDeploymentBrief;
import software.amazon.awssdk.services.ecs.model.ServiceEvent;
import software.amazon.awssdk.services.ecs.model.StabilityStatus;
import software.amazon.awssdk.services.ecs.model.TaskSet;

/** Follows the deployment of the ECS service whose ARN is a resource's id. */
final class EcsDeployments {
    /** The attribute with the id of the awaited deployment; empty for a service with task sets. */
    private static final String WATCHED = "WatchedDeployment";

    /** Matches the events that say why tasks are missing or not healthy. */
    private static final Pattern CAUSE = Pattern.compile(
            "unable to (?!consistently)|fail to start|stop before they|is unhealthy in|failed container health|failed to register|is waiting for|keeps the tasks");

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
            return context.until(
                    service.taskSets().stream().allMatch(EcsDeployments::isSteady), () -> waitReason(service));
        }
        Deployment primary = service.deployments().getFirst();
        if (!primary.id().equals(context.attribute(WATCHED))) {
            failIfRolledBack(context);
        }
        if (hasFailed(service)) {
            throw new ResourceException(primary.rolloutStateReason());
        }
        return context.until(
                primary.rolloutState() == DeploymentRolloutState.COMPLETED
                        && primary.runningCount().equals(primary.desiredCount()),
                () -> waitReason(service));
    }

    static String waitReason(ResourceContext context, String name) {
        Service service = describe(context, name);
        return service == null ? "The service %s does not exist.".formatted(name) : waitReason(service);
    }

    /** The newest cause in the service's events since it was last steady or deployed, or else its counts. */
    private static String waitReason(Service service) {
        Instant since = service.deployments().isEmpty()
                ? Instant.EPOCH
                : service.deployments().getFirst().createdAt();
        return service.events().stream()
                .takeWhile(event ->
                        !event.createdAt().isBefore(since) && !event.message().endsWith("steady state."))
                .map(ServiceEvent::message)
                .filter(CAUSE.asPredicate())
                .min(Comparator.comparing(message -> message.contains(" is waiting for tasks ")))
                .orElseGet(() ->
                        "Waiting for the deployment of the service %s: %d tasks are desired, %d run and %d are starting."
                                .formatted(
                                        service.serviceName(),
                                        service.desiredCount(),
                                        service.runningCount(),
                                        service.pendingCount()));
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
        return service == null
                || context.until(
                        "INACTIVE".equals(service.status()),
                        () -> "Waiting for %d tasks of the service to drain their connections and stop."
                                .formatted(service.runningCount() + service.pendingCount()));
    }

    static @Nullable Service describe(ResourceContext context) {
        return describe(context, context.id());
    }

    private static @Nullable Service describe(ResourceContext context, String name) {
        var request =
                DescribeServicesRequest.builder().cluster(cluster(context)).services(name);
        List<Service> found =
                context.call(request, DescribeServicesResponse.class).services();
        return found.isEmpty() ? null : found.getFirst();
    }
}
