package io.gantry.control.services.ecs.agent;

import io.gantry.common.acs.AcsTask.RoleCredentials;
import io.gantry.common.model.Arn;
import io.gantry.common.wire.AssumedRole;
import io.gantry.control.aws.auth.RoleKeys;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;
import software.amazon.awssdk.services.ecs.model.TaskOverride;

/**
 * Current credentials of a task.
 *
 * @param application for its containers; null for a task without role
 * @param execution for the agent that prepares it; null for a task without execution role
 */
record TaskRoles(@Nullable RoleCredentials application, @Nullable RoleCredentials execution) {

    static final TaskRoles NONE = new TaskRoles(null, null);

    boolean isNone() {
        return application == null && execution == null;
    }

    /** Roles named when the task was run come before those of its definition. */
    static TaskRoles of(
            InstallationIdentity realm,
            Task task,
            TaskDefinitionRow row,
            RoleKeys keys,
            Instant now) {
        TaskDefinition definition = row.definition();
        TaskOverride overrides = task.overrides();
        String application = overrides == null ? null : overrides.taskRoleArn();
        String execution = overrides == null ? null : overrides.executionRoleArn();
        return new TaskRoles(
                issue(realm, task, either(application, definition.taskRoleArn()), true, keys, now),
                issue(
                        realm,
                        task,
                        either(execution, definition.executionRoleArn()),
                        false,
                        keys,
                        now));
    }

    private static @Nullable String either(@Nullable String first, @Nullable String second) {
        return first != null ? first : second;
    }

    private static @Nullable RoleCredentials issue(
            InstallationIdentity realm,
            Task task,
            @Nullable String role,
            boolean application,
            RoleKeys keys,
            Instant now) {
        if (role == null || role.isEmpty()) {
            return null;
        }
        // ECS takes short names, too. An ARN of any other account resolves by name in the task's.
        Arn given = Arn.parse(role);
        String arn =
                given == null && role.startsWith("arn:")
                        ? role
                        : new Arn(
                                        "iam",
                                        "",
                                        realm.account(),
                                        given == null ? "role/" + role : given.resource())
                                .toString();
        var assumed = new AssumedRole(arn, new Payloads(realm).arn(task), application);
        return keys.issue(assumed, now);
    }
}
