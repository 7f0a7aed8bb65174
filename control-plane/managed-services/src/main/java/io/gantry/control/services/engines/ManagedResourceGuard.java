package io.gantry.control.services.engines;

import io.gantry.common.model.ManagedTasks;
import io.gantry.common.wire.Authorization;
import io.gantry.common.wire.Caller;
import io.gantry.common.wire.WireException;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ApiCatalog;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.auth.Callers;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.resource.Managed;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.engines.controller.ServerController;
import java.util.Set;
import software.amazon.awssdk.core.SdkPojo;

/** Keeps all callers, also an account's own keys, from changing what the servers of RDS and ElastiCache run on. */
public record ManagedResourceGuard(Replica replica, ApiCatalog catalog, Authorization next) implements Authorization {
    private static final Set<String> SERVICES = Set.of("ecs", "ec2", "elasticloadbalancing");

    @Override
    public void check(Caller caller, String service, String name, SdkPojo request) {
        next.check(caller, service, name, request);
        State root = replica.state();
        Operation<?> operation = catalog.operationOf(request);
        if (!SERVICES.contains(service)
                || operation.level() != Operation.Level.WRITE
                || root.realm() == null
                || caller.identity().accessKey().equals(ServerController.PRINCIPAL)) {
            return;
        }
        AccountRegion region = Callers.namespace(root, caller.identity());
        State state = root.in(region);
        if (ClusterState.of(state).clusters().get(ManagedTasks.CLUSTER) == null) {
            return;
        }
        for (Permission needed : operation.permissionsOf(
                new Scope(root, state, region, "", caller.identity().accessKey()), request)) {
            if (ManagedTasks.owns(needed.resource())
                    || needed.valuesOf("ecs:cluster").stream().anyMatch(ManagedTasks::owns)
                    || !needed.valuesOf("aws:resourcetag/" + Managed.TAG).isEmpty()) {
                throw new WireException(
                        WireException.Kind.DENIED,
                        needed.resource()
                                + " belongs to a database, cache, queue or function. Change it through that service.");
            }
        }
    }
}
