package io.gantry.simulator.forecast;

import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.ServiceDeployment;
import io.gantry.control.services.ecs.core.state.ServiceDeployment.Status;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * A deployment that an incident started.
 *
 * @param revision number of its deployment
 */
record Rollout(ServiceKey service, long revision) {
    private static final String PREFIX = "ecs-svc/";

    static Rollout of(software.amazon.awssdk.services.ecs.model.Service service) {
        String cluster = service.clusterArn();
        String id = service.deployments().getFirst().id();
        return new Rollout(
                new ServiceKey(cluster.substring(cluster.lastIndexOf('/') + 1), service.serviceName()),
                Long.parseLong(id.substring(PREFIX.length())));
    }

    /** Its status, in ECS's terms. */
    String text(ClusterState state) {
        ServiceDeployment deployment = deployment(state);
        String text = "service " + service + ": deployment " + PREFIX + revision;
        if (deployment == null) {
            return text;
        }
        String reason = deployment.reason();
        return text + " is " + deployment.status() + (reason == null ? "" : ": " + reason);
    }

    boolean isGood(ClusterState state) {
        ServiceDeployment deployment = deployment(state);
        return deployment != null && deployment.status() == Status.SUCCESSFUL;
    }

    private @Nullable ServiceDeployment deployment(ClusterState state) {
        return state.releases()
                .deploymentsOf(service)
                .filter(each -> each.target() == revision)
                .max(Comparator.comparingLong(each -> each.times().created()))
                .orElse(null);
    }
}
