package io.gantry.control.services.engines;

import io.gantry.common.model.ManagedTasks;
import io.gantry.common.wire.Authorization;
import io.gantry.common.wire.Caller;
import io.gantry.common.wire.WireException;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ApiCatalog;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.auth.Callers;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.resource.Managed;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.engines.controller.ServerController;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;

/**
 * Protects what databases, caches, queues and functions run on. No caller can change those resources or name them in a
 * write of any service, and only an account's own keys can read them through ECS.
 */
public record ManagedResourceGuard(Replica replica, ApiCatalog catalog, Authorization next) implements Authorization {
    /** The services that own the resources, whose declared permissions say which one a request concerns. */
    private static final Set<String> SERVICES = Set.of("ecs", "ec2", "elasticloadbalancing");

    /** The types whose ids let a task or a function use the resource. */
    private static final List<ResourceType<?>> TYPES = List.of(Ec2State.GROUPS, EbsState.VOLUMES, EbsState.SNAPSHOTS);

    private static final Predicate<String> ID_MEMBER =
            Pattern.compile("(?i).*(group|volume|snapshot)(id)?s?").asMatchPredicate();

    @Override
    public void check(Caller caller, String service, String name, SdkPojo request) {
        next.check(caller, service, name, request);
        State root = replica.state();
        Operation<?> operation = catalog.operationOf(request);
        if (root.realm() == null || !isRestricted(caller, service, operation)) {
            return;
        }
        AccountRegion region = Callers.namespace(root, caller.identity());
        State state = root.in(region);
        if (ClusterState.of(state).clusters().get(ManagedTasks.CLUSTER) == null) {
            return;
        }
        if (SERVICES.contains(service)) {
            var scope = new Scope(root, state, region, "", caller.identity().accessKey());
            deny(operation.permissionsOf(scope, request).stream()
                    .filter(ManagedResourceGuard::isManaged)
                    .map(Permission::resource));
        }
        deny(RequestMembers.textsNamed(request, ID_MEMBER).stream().filter(id -> isHidden(state, id)));
    }

    private static boolean isRestricted(Caller caller, String service, Operation<?> operation) {
        if (caller.identity().accessKey().equals(ServerController.PRINCIPAL)) {
            return false;
        }
        return switch (operation.level()) {
            case WRITE -> true;
            case READ, RESTRICTED_READ -> service.equals("ecs") && !Authorizer.isRoot(caller.identity());
            case DATA_WRITE, REPORT -> false;
        };
    }

    private static boolean isManaged(Permission needed) {
        return ManagedTasks.owns(needed.resource())
                || needed.valuesOf("ecs:cluster").stream().anyMatch(ManagedTasks::owns)
                || !needed.valuesOf("aws:resourcetag/" + Managed.TAG).isEmpty();
    }

    private static boolean isHidden(State state, String id) {
        return TYPES.stream().anyMatch(type -> {
            Resource<?> row = type.find(state, id);
            return row != null && !Managed.isVisible(row);
        });
    }

    private static void deny(Stream<String> resources) {
        resources.findFirst().ifPresent(resource -> {
            throw new WireException(
                    WireException.Kind.DENIED,
                    resource + " belongs to a database, cache, queue or function. Change it through that service.");
        });
    }
}
