package io.gantry.control.services.ecs.workerauth;

import io.gantry.common.wire.AssumedRole;
import io.gantry.common.wire.Authorization;
import io.gantry.common.wire.Caller;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.auth.Callers;
import io.gantry.control.aws.core.WorkerKey;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.auth.ExecutionRights;
import java.util.ArrayList;
import java.util.List;
import software.amazon.awssdk.core.SdkPojo;

/**
 * Authorizes the operations that workers call. AWS declares them on a cluster or on nothing, which cannot tell one
 * worker from another, so {@link WorkerScope} says what a request concerns. A request for a task also needs the rights
 * of that task.
 *
 * @param others authorizes all other callers
 */
public record WorkerAuthorization(Replica replica, Authorizer authorizer, Authorization others)
        implements Authorization {
    @Override
    public void check(Caller caller, String service, String operation, SdkPojo request) {
        if (!WorkerPrincipals.isWorker(caller.identity())) {
            others.check(caller, service, operation, request);
            return;
        }
        if (WorkerScope.reportsUnknownTask(replica.state(), request)) {
            // Such a report is acknowledged, so this node must not merely be behind.
            Callers.currentState(replica, "this node may not know all tasks");
        }
        var roles = new ArrayList<AssumedRole>();
        authorizer.require(caller, _ -> {
            State root = replica.state();
            WorkerKey key = root.get(WorkerKey.TABLE, caller.identity().accessKey());
            WorkerScope scope = key == null
                    ? null
                    : new WorkerScope(root, key, caller.identity().region());
            boolean own = scope != null && scope.covers(request);
            if (scope != null && !own) {
                scope.rolesNeeding(request).forEach(roles::add);
            }
            return List.of(Permission.of(service + ':' + operation, WorkerScope.subject(request))
                    .with(WorkerPrincipals.OWN, Boolean.toString(own || !roles.isEmpty())));
        });
        ExecutionRights.requireAny(roles, caller, task -> others.check(task, service, operation, request));
    }
}
