package io.gantry.control.services.ecs.agent.payload;

import io.gantry.common.acs.AcsTask.RoleCredentials;
import io.gantry.common.check.Check;
import io.gantry.common.wire.AssumedRole;
import io.gantry.control.aws.auth.RoleKeys;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.services.ecs.auth.ExecutionRights;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.iam.core.IamState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Current credentials of a task.
 *
 * @param application for its containers; null for a task without role
 * @param execution for the agent that prepares it; null if the agent uses its own key
 */
public record TaskRoles(
        @Nullable RoleCredentials application, @Nullable RoleCredentials execution) {

    public static final TaskRoles NONE = new TaskRoles(null, null);

    public boolean isNone() {
        return application == null && execution == null;
    }

    /** The credentials of the given roles. */
    public static TaskRoles of(List<AssumedRole> roles, RoleKeys keys, Instant now) {
        RoleCredentials application = null;
        RoleCredentials execution = null;
        for (AssumedRole role : roles) {
            RoleCredentials issued = keys.issue(role, now);
            application = role.application() ? issued : application;
            execution = role.application() ? execution : issued;
        }
        return new TaskRoles(application, execution);
    }

    /** The roles whose keys the task's agent gets. */
    public static List<AssumedRole> issuedFor(ClusterState state, Task task, TaskDefinitionRow row) {
        InstallationIdentity realm = Check.present(state.realm(), "realm");
        var roles = new ArrayList<>(assumedBy(realm, task, row));
        if (ExecutionRights.needsImplicitRole(state.state(), task, row)) {
            roles.add(ExecutionRights.roleOf(realm, task, row));
        }
        return roles;
    }

    /** Roles named when the task was run come before those of its definition. */
    public static List<AssumedRole> assumedBy(InstallationIdentity realm, Task task, TaskDefinitionRow row) {
        var roles = new ArrayList<AssumedRole>();
        String overridden = task.overrides() == null ? null : task.overrides().taskRoleArn();
        String application = overridden != null ? overridden : row.definition().taskRoleArn();
        if (application != null && !application.isEmpty()) {
            roles.add(new AssumedRole(
                    IamState.roleArn(realm.account(), application), new Payloads(realm).arn(task), true));
        }
        if (ExecutionRights.namedRole(task, row) != null) {
            roles.add(ExecutionRights.roleOf(realm, task, row));
        }
        return roles;
    }
}
