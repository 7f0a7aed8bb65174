package io.gantry.control.services.ecs.api;

import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.policy.Permission;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;

/** Derives the permissions and condition keys of requests that name a definition or a role. */
public final class EcsPermissions {
    private EcsPermissions() {}

    /** Starting tasks needs the action on their definition, and the tag action on the tasks. */
    static List<Permission> run(Scope scope, SdkPojo request) {
        Permission tasks = EcsResource.TASK.all(scope, request).getFirst();
        Permission definition = EcsResource.TASK_DEFINITION.permission(scope, "", definitionIn(request));
        return EcsResource.withTagAction(request, definition.with(tasks.context()), tasks.resource());
    }

    static List<Permission> withLaunchKeys(Scope scope, SdkPojo request, List<Permission> own) {
        String name = definitionIn(request);
        String definition = name.isEmpty()
                ? null
                : definitionType(request).permission(scope, "", name).resource();
        String exec = Objects.toString(RequestMembers.valueOf(request, "enableExecuteCommand"), "false");
        return own.stream()
                .map(each -> each.with("ecs:task-definition", definition).with("ecs:enable-execute-command", exec))
                .toList();
    }

    /** The actions of other services, on the roles and volumes of a request and its definition. */
    static List<Permission> dependent(Scope scope, SdkPojo request) {
        var all = new ArrayList<>(passRoles(request));
        all.addAll(VolumePermissions.of(scope, request));
        all.addAll(passRolesOf(scope, definitionType(request), definitionIn(request)));
        return all;
    }

    /** The stored definition that a request names; null if there is none. */
    static @Nullable SdkPojo definitionOf(Scope scope, SdkPojo request) {
        String name = definitionIn(request);
        EcsResource.Revision row =
                name.isEmpty() ? null : definitionType(request).revision(scope, name);
        return row == null ? null : row.model();
    }

    private static String definitionIn(SdkPojo request) {
        return RequestMembers.text(request, "daemonTaskDefinitionArn", "taskDefinition", "taskDefinitionArn");
    }

    private static EcsResource definitionType(SdkPojo request) {
        return RequestMembers.valueOf(request, "daemonTaskDefinitionArn") == null
                ? EcsResource.TASK_DEFINITION
                : EcsResource.DAEMON_TASK_DEFINITION;
    }

    /** The permissions to pass the roles of a task definition to ECS. */
    public static List<Permission> passRolesOf(Scope scope, String definition) {
        return passRolesOf(scope, EcsResource.TASK_DEFINITION, definition);
    }

    private static List<Permission> passRolesOf(Scope scope, EcsResource type, String name) {
        EcsResource.Revision row = name.isEmpty() ? null : type.revision(scope, name);
        return row == null ? List.of() : passRoles(row.model());
    }

    private static List<Permission> passRoles(SdkPojo structure) {
        Set<String> ofTasks = new HashSet<>(RequestMembers.texts(structure, "taskRoleArn", "executionRoleArn"));
        if (RequestMembers.valueOf(structure, "overrides") instanceof SdkPojo overrides) {
            ofTasks.addAll(RequestMembers.roles(overrides));
        }
        return RequestMembers.roles(structure).stream()
                .map(role -> Permission.of("iam:PassRole", role)
                        .with(
                                "iam:PassedToService",
                                ofTasks.contains(role) ? "ecs-tasks.amazonaws.com" : "ecs.amazonaws.com"))
                .toList();
    }
}
