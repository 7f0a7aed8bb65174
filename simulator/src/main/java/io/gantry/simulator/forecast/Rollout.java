package io.gantry.simulator.forecast;

import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.ServiceDeployment;
import io.gantry.control.services.ecs.core.state.ServiceDeployment.Status;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * A service that is to have another revision.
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

    /** What has become of it, in ECS's words. */
    String text(ClusterState state) {
        ServiceDeployment way = way(state);
        String text = "service " + service + ": deployment " + PREFIX + revision;
        if (way == null) {
            return text;
        }
        String reason = way.reason();
        return text + " is " + way.status() + (reason == null ? "" : ": " + reason);
    }

    boolean isGood(ClusterState state) {
        ServiceDeployment way = way(state);
        return way != null && way.status() == Status.SUCCESSFUL;
    }

    private @Nullable ServiceDeployment way(ClusterState state) {
        return state.releases()
                .deploymentsOf(service)
                .filter(each -> each.target() == revision)
                .max(Comparator.comparingLong(each -> each.times().created()))
                .orElse(null);
    }
}
