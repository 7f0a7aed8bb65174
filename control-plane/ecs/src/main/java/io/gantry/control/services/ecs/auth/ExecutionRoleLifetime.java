package io.gantry.control.services.ecs.auth;

import io.gantry.common.model.Arn;
import io.gantry.common.model.TaskId;
import io.gantry.common.wire.AssumedRole;
import io.gantry.common.wire.Identity;
import io.gantry.control.aws.auth.Principal;
import io.gantry.control.aws.auth.PrincipalSource;
import io.gantry.control.aws.policy.PolicySet;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.EcsTables;
import io.gantry.control.services.ecs.core.state.PrefetchId;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Ends the rights of an execution role's keys when their task has stopped. While the task is still listed and its
 * worker is registered, they can deliver its last log lines. Keys for pulls ahead of tasks have {@link PrefetchRights}.
 */
public record ExecutionRoleLifetime(PrincipalSource tasks) implements PrincipalSource {
    private static final PolicySet LAST_LINES = Principal.fixedPolicy("the policy of stopped tasks", """
            {"Version": "2012-10-17", "Statement": {"Effect": "Allow", "Resource": "*",
             "Action": ["logs:CreateLogStream", "logs:PutLogEvents"]}}""");

    @Override
    public @Nullable Principal findPrincipal(State root, Identity caller) {
        Principal found = tasks.findPrincipal(root, caller);
        AssumedRole role = caller.role();
        Arn arn = role == null || role.application() ? null : Arn.parse(role.taskArn());
        if (found == null || role == null || arn == null) {
            return found;
        }
        State state = root.in(new AccountRegion(arn.region(), arn.account()));
        PrefetchId prefetch = PrefetchId.find(arn);
        if (prefetch != null) {
            return PrefetchRights.limit(found, root, ClusterState.of(state), prefetch);
        }
        TaskId id = TaskId.find(role.sessionName());
        Task task = id == null ? null : state.get(EcsTables.TASKS, id);
        if (task != null && task.alive()) {
            return found;
        }
        Worker worker = task == null ? null : state.get(EcsTables.WORKERS, task.worker());
        boolean registered = worker != null && worker.status() != Worker.Status.INACTIVE;
        return found.limitedBy(new Principal(
                found.arn() + " (whose task has stopped)",
                found.account(),
                registered ? LAST_LINES : Principal.NO_RIGHTS,
                Map.of(),
                found.limit()));
    }
}
