package io.gantry.control.services.ecr.store;

import io.gantry.common.wire.AssumedRole;
import io.gantry.common.wire.Caller;
import io.gantry.common.wire.Identity;
import io.gantry.common.wire.WireException;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.ResourcePolicies;
import io.gantry.control.aws.auth.Callers;
import io.gantry.control.aws.auth.Principal;
import io.gantry.control.aws.core.WorkerKey;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.aws.policy.PolicyDocument;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Token;
import io.gantry.control.services.ecr.core.EcrState;
import io.gantry.control.services.ecr.core.RepositoryId;
import io.gantry.control.services.ecr.core.RepositoryRow;
import io.gantry.control.services.ecs.auth.ExecutionRights;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Authorizes access to a repository by the caller's policies and the repository's own. */
public record RepositoryAccess(NodeContext node, Authorizer authorizer) {
    private static final Set<String> PULL =
            Set.of("BatchGetImage", "GetDownloadUrlForLayer", "BatchCheckLayerAvailability");
    private static final PolicyDocument NO_POLICY = new PolicyDocument("the repository policy", List.of());

    /**
     * Opens a repository; throws if the action is denied or the repository does not exist.
     *
     * @param root the installation's state after a read barrier
     * @param call identifies a request across retries
     */
    public OpenRepository open(State root, Caller caller, RepositoryId id, String action, @Nullable Token call) {
        Resource<RepositoryRow> row = id.find(root);
        authorize(root, caller, id, row, action);
        if (row == null) {
            throw AwsErrors.of(EcrState.REPOSITORIES.notFound(id.name()));
        }
        return new OpenRepository(
                node,
                id,
                row,
                root.in(id.region()),
                node.contents(id.region().account(), Callers.shareOf(root, caller.identity())),
                call);
    }

    private void authorize(
            State root, Caller caller, RepositoryId id, @Nullable Resource<RepositoryRow> row, String action) {
        Identity identity = caller.identity();
        WorkerKey worker = root.get(WorkerKey.TABLE, identity.accessKey());
        Principal principal = authorizer.principal(root, identity);
        if (worker != null) {
            List<AssumedRole> roles = TaskImages.rolesNeeding(root, worker, id);
            if (!PULL.contains(action) || roles.isEmpty()) {
                throw new WireException(
                        WireException.Kind.DENIED,
                        "%s is not authorized to perform: ecr:%s on resource: %s because a worker may only pull for its tasks that have no execution role"
                                .formatted(principal.arn(), action, id.arn()));
            }
            ExecutionRights.requireAny(roles, caller, task -> authorize(root, task, id, row, action));
            return;
        }
        boolean sameAccount = principal.account().equals(id.region().account());
        // An account cannot lock itself out.
        if (sameAccount && Authorizer.isRoot(identity) && action.endsWith("RepositoryPolicy")) {
            return;
        }
        String text = row == null ? null : row.model().policy();
        PolicyDocument policy = Objects.requireNonNullElse(ResourcePolicies.read(NO_POLICY.name(), text), NO_POLICY);
        Permission needed = Permission.of("ecr:" + action, id.arn())
                .withAliases(arn -> id.equals(TaskImages.locateByArn(root, Callers.namespace(root, identity), arn)))
                .withResourceTags(row == null ? Map.of() : row.tags());
        authorizer.require(caller, principal.withResourcePolicy(policy, sameAccount), List.of(needed));
    }
}
