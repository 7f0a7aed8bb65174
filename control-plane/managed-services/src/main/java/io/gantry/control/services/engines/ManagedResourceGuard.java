package io.gantry.control.services.engines;

import io.gantry.common.model.ManagedTasks;
import io.gantry.common.wire.Authorization;
import io.gantry.common.wire.Caller;
import io.gantry.common.wire.WireException;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ApiCatalog;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.auth.Callers;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.engines.controller.ServerController;
import java.util.ArrayList;
import java.util.Set;
import software.amazon.awssdk.core.SdkPojo;

/**
 * Protects what databases, caches, queues and functions run on. No caller can name one of these {@link HiddenResources}
 * in a write of any service, and only an account's own keys can name one in a read. Stacks, rules, schedules and
 * backups call operations too, so this covers them.
 */
public record ManagedResourceGuard(Replica replica, ApiCatalog catalog, Authorization next) implements Authorization {
    /** The services that own the resources, whose declared permissions say which one a request concerns. */
    private static final Set<String> OWNERS = Set.of("ecs", "ec2", "elasticloadbalancing");

    /** These services store or pass on users' text, and never act on a hidden resource that it names. */
    private static final Set<String> DATA_SERVICES =
            Set.of("dynamodb", "iam", "kms", "logs", "s3", "secretsmanager", "sns", "sqs", "ssm", "sts");

    @Override
    public void check(Caller caller, String service, String name, SdkPojo request) {
        next.check(caller, service, name, request);
        State root = replica.state();
        Operation<?> operation = catalog.operationOf(request);
        if (root.realm() == null || DATA_SERVICES.contains(service) || !isRestricted(caller, operation)) {
            return;
        }
        AccountRegion region = Callers.namespace(root, caller.identity());
        State state = root.in(region);
        if (ClusterState.of(state).clusters().get(ManagedTasks.CLUSTER) == null) {
            return;
        }
        var named = new ArrayList<>(new HiddenResources(state).namedIn(service, request));
        if (OWNERS.contains(service)) {
            var scope = new Scope(root, state, region, "", caller.identity().accessKey());
            operation.permissionsOf(scope, request).stream()
                    .filter(HiddenResources::concerns)
                    .forEach(needed -> named.add(needed.resource()));
        }
        if (!named.isEmpty()) {
            throw denial(named.getFirst(), operation.level() == Operation.Level.WRITE);
        }
    }

    /** The error for a request that names a hidden resource. */
    public static WireException denial(String resource, boolean write) {
        return new WireException(
                WireException.Kind.DENIED,
                resource
                        + " belongs to a database, cache, queue or function. "
                        + (write
                                ? "Only that service can use or change it."
                                : "Only the account's own key can read it."));
    }

    private static boolean isRestricted(Caller caller, Operation<?> operation) {
        if (caller.identity().accessKey().equals(ServerController.PRINCIPAL)) {
            return false;
        }
        return switch (operation.level()) {
            case WRITE -> true;
            case READ, RESTRICTED_READ -> !Authorizer.isRoot(caller.identity());
            case DATA_WRITE, REPORT -> false;
        };
    }
}
