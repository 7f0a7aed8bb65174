package io.gantry.control.services.ecs.auth;

import io.gantry.common.model.Arn;
import io.gantry.common.model.WorkerId;
import io.gantry.common.wire.AssumedRole;
import io.gantry.common.wire.Caller;
import io.gantry.common.wire.Identity;
import io.gantry.common.wire.WireException;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.state.EcsTables;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.PrefetchId;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.ServiceLauncher;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.iam.core.IamState;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.LogConfiguration;
import software.amazon.awssdk.services.ecs.model.Secret;

/** Chooses the principal as whom a worker prepares a task and ships its logs. */
public final class ExecutionRights {
    /** IAM rejects this name, so the role never exists and has at most the launching principal's rights. */
    private static final String IMPLICIT_ROLE = "role/gantry:launcher";

    private ExecutionRights() {}

    /** The encoded principal who ran the task or last updated its service; null for an account's own key. */
    public static @Nullable String launchingPrincipalOf(State state, Task task) {
        ServiceKey service = task.service();
        ServiceLauncher row =
                service == null ? null : state.get(ServiceLauncher.TABLE).get(service);
        return row == null ? task.origin().launchedBy() : row.launchedBy();
    }

    static @Nullable String launchingPrincipalOf(State state, ServiceKey service) {
        ServiceLauncher row = state.get(ServiceLauncher.TABLE, service);
        return row == null ? null : row.launchedBy();
    }

    /** The execution role that a task's overrides or definition name, or null. */
    public static @Nullable String namedRole(Task task, TaskDefinitionRow row) {
        String overridden = task.overrides() == null ? null : task.overrides().executionRoleArn();
        String role = overridden != null ? overridden : row.definition().executionRoleArn();
        return role == null || role.isEmpty() ? null : role;
    }

    /** The named execution role, or else the implicit one. */
    public static AssumedRole roleOf(InstallationIdentity realm, Task task, TaskDefinitionRow row) {
        return role(
                realm,
                namedRole(task, row),
                Arn.ecs(realm.region(), realm.account(), "task/" + task.cluster() + '/' + task.id())
                        .toString());
    }

    /** The same for the pulls ahead of a deployment's tasks; {@link PrefetchRights} narrows it. */
    public static AssumedRole roleOf(InstallationIdentity realm, PrefetchId id, TaskDefinitionRow row) {
        return role(realm, row.definition().executionRoleArn(), id.arn(realm));
    }

    private static AssumedRole role(InstallationIdentity realm, @Nullable String named, String taskArn) {
        return new AssumedRole(
                named == null || named.isEmpty()
                        ? IamState.arn(realm.account(), IMPLICIT_ROLE)
                        : IamState.roleArn(realm.account(), named),
                taskArn,
                false);
    }

    /**
     * Whether a task without an execution role gets keys of the implicit one, because the worker's key may have more
     * rights than its launching principal, none on a KMS key, or none in the task's account and region.
     */
    public static boolean needsImplicitRole(State state, Task task, TaskDefinitionRow row) {
        return namedRole(task, row) == null
                && (launchingPrincipalOf(state, task) != null || hasSecrets(row) || isForeign(state, task.worker()));
    }

    /** Whether pulls ahead of a deployment's tasks get keys, as such a task on that worker would. */
    public static boolean getsKeys(State state, PrefetchId id, TaskDefinitionRow row) {
        return hasNamedRole(row)
                || launchingPrincipalOf(state, id.service()) != null
                || hasSecrets(row)
                || isForeign(state, id.worker());
    }

    public static boolean hasNamedRole(TaskDefinitionRow row) {
        String role = row.definition().executionRoleArn();
        return role != null && !role.isEmpty();
    }

    /** Whether a worker is in the Fargate pool, and registered in another account or region. */
    private static boolean isForeign(State state, WorkerId id) {
        Worker worker = state.get(EcsTables.WORKERS, id);
        return worker != null && FargatePool.isProxy(worker);
    }

    private static boolean hasSecrets(TaskDefinitionRow row) {
        return row.definition().containerDefinitions().stream()
                .anyMatch(container -> secretsOf(container).findAny().isPresent());
    }

    /** The secrets of a container's environment and of its log driver. */
    public static Stream<Secret> secretsOf(ContainerDefinition container) {
        LogConfiguration logging = container.logConfiguration();
        return Stream.concat(
                container.secrets().stream(), logging == null ? Stream.empty() : logging.secretOptions().stream());
    }

    /**
     * Authorizes a worker's request as each role in turn, until one is allowed.
     *
     * @throws WireException the last denial, if there are roles and all are denied
     */
    public static void requireAny(List<AssumedRole> roles, Caller worker, Consumer<Caller> authorize) {
        for (int i = 0; i < roles.size(); i++) {
            var task = new Identity("", worker.identity().region(), "", roles.get(i));
            try {
                authorize.accept(new Caller(task, worker.headers(), worker.remote(), worker.secure()));
                return;
            } catch (WireException failure) {
                if (failure.kind() != WireException.Kind.DENIED || i == roles.size() - 1) {
                    throw failure;
                }
            }
        }
    }
}
