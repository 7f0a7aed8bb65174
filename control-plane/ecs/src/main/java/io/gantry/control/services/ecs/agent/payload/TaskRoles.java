package io.gantry.control.services.ecs.agent.payload;

import io.gantry.common.acs.AcsTask.RoleCredentials;
import io.gantry.common.wire.AssumedRole;
import io.gantry.control.aws.auth.RoleKeys;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.services.ecs.auth.TaskPrincipals;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;
import software.amazon.awssdk.services.ecs.model.TaskOverride;

/**
 * Current credentials of a task.
 *
 * @param application for its containers; null for a task without role
 * @param execution for the agent that prepares it; null for a task without execution role
 */
public record TaskRoles(
        @Nullable RoleCredentials application, @Nullable RoleCredentials execution) {

    public static final TaskRoles NONE = new TaskRoles(null, null);

    public boolean isNone() {
        return application == null && execution == null;
    }

    public static TaskRoles of(
            InstallationIdentity realm,
            Task task,
            TaskDefinitionRow row,
            RoleKeys keys,
            Instant now) {
        RoleCredentials application = null;
        RoleCredentials execution = null;
        for (AssumedRole role : assumedBy(realm, task, row)) {
            RoleCredentials issued = keys.issue(role, now);
            application = role.application() ? issued : application;
            execution = role.application() ? execution : issued;
        }
        return new TaskRoles(application, execution);
    }

    /** Whether a task may have a role; a cheap test that spares all work for those without. */
    public static boolean mayHaveAny(Task task, TaskDefinitionRow row) {
        return task.overrides() != null
                || row.definition().taskRoleArn() != null
                || row.definition().executionRoleArn() != null;
    }

    /** Roles named when the task was run come before those of its definition. */
    public static List<AssumedRole> assumedBy(
            InstallationIdentity realm, Task task, TaskDefinitionRow row) {
        if (!mayHaveAny(task, row)) {
            return List.of();
        }
        TaskDefinition definition = row.definition();
        TaskOverride overrides = task.overrides();
        String application = overrides == null ? null : overrides.taskRoleArn();
        String execution = overrides == null ? null : overrides.executionRoleArn();
        return Stream.concat(
                        assumed(realm, task, either(application, definition.taskRoleArn()), true),
                        assumed(
                                realm,
                                task,
                                either(execution, definition.executionRoleArn()),
                                false))
                .toList();
    }

    private static @Nullable String either(@Nullable String first, @Nullable String second) {
        return first != null ? first : second;
    }

    private static Stream<AssumedRole> assumed(
            InstallationIdentity realm, Task task, @Nullable String role, boolean application) {
        return role == null || role.isEmpty()
                ? Stream.empty()
                : Stream.of(
                        new AssumedRole(
                                TaskPrincipals.resolveRole(realm.account(), role),
                                new Payloads(realm).arn(task),
                                application));
    }
}
