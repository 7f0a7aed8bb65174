package io.gantry.worker.endpoints;

import io.gantry.common.acs.AcsTask;
import io.gantry.worker.core.AgentState;
import io.gantry.worker.core.LocalContainer;
import io.gantry.worker.core.LocalTask;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Looks up this worker's current tasks, and the container that a request comes from. */
final class LocalTasks {
    private final Supplier<AgentState> state;
    private final ContainerIds ids;
    private volatile @Nullable Index index;

    LocalTasks(Supplier<AgentState> state, ContainerIds ids) {
        this.state = state;
        this.ids = ids;
    }

    /** A container and its task. */
    record Caller(LocalTask task, LocalContainer container) {}

    /** The task ARN for each id of a container or of a task role's credentials. */
    private record Index(AgentState source, Map<String, String> tasks) {}

    /** The ARN of the task that was given this id; null if it is not here. */
    @SuppressWarnings("ReferenceEquality") // Comparing two states would cost as much as indexing one.
    @Nullable String owner(String id) {
        AgentState now = state.get();
        Index current = index;
        if (current == null || current.source() != now) {
            Map<String, String> tasks = new HashMap<>();
            for (LocalTask task : all()) {
                task.containers().forEach(each -> tasks.put(ids.of(task.key(each)), task.arn()));
                AcsTask.RoleCredentials role = task.spec().roleCredentials();
                if (role != null) {
                    tasks.put(role.credentialsId(), task.arn());
                }
            }
            current = new Index(now, tasks);
            index = current;
        }
        return current.tasks().get(id);
    }

    /** Whose id that is; null if it is nobody's here. */
    @Nullable Caller caller(String id) {
        for (LocalTask task : all()) {
            for (LocalContainer container : task.containers()) {
                if (ids.of(task.key(container)).equals(id)) {
                    return new Caller(task, container);
                }
            }
        }
        return null;
    }

    /** Those whose containers are still on the machine. */
    List<LocalTask> all() {
        return state.get().tasks().values().filter(task -> !task.removed()).toList();
    }

    boolean isHere(String taskArn) {
        LocalTask task = state.get().tasks().get(taskArn);
        return task != null && !task.removed();
    }

    /** Whether a task was told that its credentials have this id. */
    boolean expectsCredentials(String id) {
        Predicate<AcsTask.@Nullable RoleCredentials> same = credentials ->
                credentials != null && credentials.credentialsId().equals(id);
        return all().stream()
                .map(LocalTask::spec)
                .anyMatch(spec -> same.test(spec.roleCredentials()) || same.test(spec.executionRoleCredentials()));
    }
}
