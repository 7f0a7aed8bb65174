package io.gantry.control.services.ecs.api.task;

import io.gantry.common.check.Check;
import io.gantry.common.model.AwsLogsOptions;
import io.gantry.common.model.ManagedTasks;
import io.gantry.common.wire.AssumedRole;
import io.gantry.common.wire.Identity;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.services.ecs.agent.payload.TaskRoles;
import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.task.CommandSessions.Logging;
import io.gantry.control.services.ecs.auth.ExecutionRights;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.iam.auth.ServiceRoles;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ClusterConfiguration;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.ExecuteCommandConfiguration;
import software.amazon.awssdk.services.ecs.model.ExecuteCommandLogConfiguration;
import software.amazon.awssdk.services.ecs.model.ExecuteCommandLogging;
import software.amazon.awssdk.services.ecs.model.LogDriver;

/** Derives from a cluster's configuration where a session in a container is recorded, and with whose rights. Pure. */
public final class SessionLogs {
    private static final String TASKS = "ecs-tasks.amazonaws.com";

    private SessionLogs() {}

    /**
     * Null if the session is not recorded.
     *
     * @throws software.amazon.awssdk.services.ecs.model.EcsException if it must be, but cannot
     */
    public static @Nullable Logging of(ClusterState state, Task task, String container) {
        ExecuteCommandConfiguration given = Optional.ofNullable(state.clusters().get(task.cluster()))
                .map(cluster -> cluster.spec().configuration())
                .map(ClusterConfiguration::executeCommandConfiguration)
                .orElse(ExecuteCommandConfiguration.builder().build());
        if (given.logConfiguration() != null) {
            return overridden(state, task, given.logConfiguration());
        }
        return given.logging() == ExecuteCommandLogging.NONE || task.cluster().equals(ManagedTasks.CLUSTER)
                ? null
                : ofContainer(state, task, container);
    }

    /** A task without {@code enableExecuteCommand} has no role that is made for this, so the account writes. */
    private static Logging overridden(ClusterState state, Task task, ExecuteCommandLogConfiguration destination) {
        if (Boolean.TRUE.equals(destination.cloudWatchEncryptionEnabled())
                && !Objects.toString(destination.cloudWatchLogGroupName(), "").isEmpty()) {
            throw ApiErrors.invalid("The cluster sets cloudWatchEncryptionEnabled, but log groups are not encrypted.");
        }
        InstallationIdentity realm = Check.present(state.realm(), "realm");
        if (!task.executeCommand()) {
            return new Logging(destination, new ServiceRoles(TASKS).ofAccount(realm.home()), true);
        }
        AssumedRole role = TaskRoles.assumedBy(realm, task, definition(state, task)).stream()
                .filter(AssumedRole::application)
                .findFirst()
                .orElseThrow(() ->
                        ApiErrors.invalid("The cluster logs the sessions of ECS Exec, so the task needs a task role."));
        return new Logging(destination, new Identity(TASKS, realm.region(), "", role), true);
    }

    /** The log group of {@code awslogs}, with the role that writes the container's own output there. */
    private static @Nullable Logging ofContainer(ClusterState state, Task task, String container) {
        Map<String, String> options = definition(state, task).definition().containerDefinitions().stream()
                .filter(each -> container.equals(each.name()))
                .map(ContainerDefinition::logConfiguration)
                .filter(logs -> logs != null && logs.logDriver() == LogDriver.AWSLOGS)
                .findFirst()
                .map(logs -> logs.options())
                .orElse(Map.of());
        String group = options.get(AwsLogsOptions.GROUP);
        if (group == null) {
            return null;
        }
        var destination = ExecuteCommandLogConfiguration.builder()
                .cloudWatchLogGroupName(group)
                .build();
        InstallationIdentity realm = Check.present(state.realm(), "realm");
        String region = options.getOrDefault(AwsLogsOptions.REGION, realm.region());
        return new Logging(
                destination,
                new Identity(TASKS, region, "", ExecutionRights.roleOf(realm, task, definition(state, task))),
                false);
    }

    private static TaskDefinitionRow definition(ClusterState state, Task task) {
        return Check.present(state.taskDefinitions().get(task.taskDefinition()), task);
    }
}
