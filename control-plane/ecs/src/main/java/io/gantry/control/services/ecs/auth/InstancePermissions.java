package io.gantry.control.services.ecs.auth;

import io.gantry.common.model.WorkerId;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The permissions that an agent needs to open its sockets. */
public final class InstancePermissions {
    public static final String POLL = "ecs:Poll";
    public static final String START_TELEMETRY = "ecs:StartTelemetrySession";

    private InstancePermissions() {}

    /** An action on a container instance. Its cluster comes from the state, not from the agent. */
    public static List<Permission> of(Scope scope, String action, @Nullable WorkerId id) {
        Worker worker =
                id == null ? null : ClusterState.of(scope.state()).workers().get(id);
        if (worker == null) {
            return List.of(Permission.of(
                    action, id == null ? Permission.ANY_RESOURCE : scope.arn("ecs", "container-instance/" + id)));
        }
        return List.of(Permission.of(action, scope.arn("ecs", "container-instance/" + worker.cluster() + '/' + id))
                .with("ecs:cluster", scope.arn("ecs", "cluster/" + worker.cluster())));
    }
}
