package io.gantry.control.services.lambda.controller;

import static io.gantry.control.services.lambda.core.LambdaState.FUNCTIONS;

import io.gantry.common.model.ManagedTasks;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.api.service.ManagedServices;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.lambda.runtime.FunctionTasks;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Stops the environments of deleted functions, and deletes unused task definitions. Workers end idle environments. */
public final class EnvironmentCleanup {
    private static final Duration MIN_DEFINITION_AGE = Duration.ofHours(1);
    private static final String FAMILY = ManagedTasks.PREFIX + FunctionTasks.FAMILY;

    private EnvironmentCleanup() {}

    public static Controller controller(NodeContext node) {
        return new RegionLoop(
                node,
                new RegionLoop.Job(
                        node.loops().leader(),
                        Duration.ofSeconds(2),
                        state -> ClusterState.of(state).clusters().get(ManagedTasks.CLUSTER) != null,
                        false,
                        () -> scope -> CompletableFuture.allOf(
                                plan(scope.state(), node.clock().now())
                                        .map(scope.commands()::submit)
                                        .toArray(CompletableFuture<?>[]::new))));
    }

    private static Stream<Command> plan(State state, Instant now) {
        List<Task> tasks = FunctionTasks.all(state).toList();
        Set<TaskDefinitionKey> used = tasks.stream().map(Task::taskDefinition).collect(Collectors.toSet());
        return Stream.concat(
                tasks.stream()
                        .filter(task -> isOrphanedOrTooOld(state, now, task))
                        .map(task ->
                                FunctionTasks.stop(task, "The function was deleted, or its environment is too old.")),
                ClusterState.of(state)
                        .taskDefinitions()
                        .streamFrom(new TaskDefinitionKey(FAMILY, 0))
                        .map(Map.Entry::getValue)
                        .takeWhile(row -> row.key().family().startsWith(FAMILY))
                        .filter(row -> isUnused(now, used, row))
                        .map(row -> ManagedServices.delete(row.key())));
    }

    private static boolean isOrphanedOrTooOld(State state, Instant now, Task task) {
        return FUNCTIONS.find(state, task.origin().group().substring(FunctionTasks.GROUP.length())) == null
                || now.toEpochMilli() - task.times().createdAt() > 2 * FunctionTasks.MAX_AGE.toMillis();
    }

    private static boolean isUnused(Instant now, Set<TaskDefinitionKey> used, TaskDefinitionRow row) {
        return row.active()
                && !used.contains(row.key())
                && row.definition().registeredAt().plus(MIN_DEFINITION_AGE).isBefore(now);
    }
}
