package io.gantry.control.services.ecs.core.state;

import io.gantry.common.model.Reasons;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Table;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ContainerOverride;
import software.amazon.awssdk.services.ecs.model.TaskOverride;

/**
 * The workers on which one kind of task has failed to start since such a task last started. Tasks are of one kind if
 * they have the same group, definition and deployment, and the same overrides of what a start depends on.
 *
 * @param confirmed whether the failures count as the tasks' own, and not as a worker's
 */
public record LaunchFailures(
        String key, String cluster, String group, List<OnWorker> workers, boolean confirmed, long updatedAtMillis) {
    public static final Table<String, LaunchFailures> TABLE =
            Table.of("launchFailures", LaunchFailures.class, LaunchFailures::key);

    /** The workers that failed longest ago are forgotten. */
    private static final int MAX_WORKERS = 16;

    private static final int MAX_ERROR_LENGTH = 200;

    public LaunchFailures {
        workers = List.copyOf(workers);
    }

    /** The failures on one worker. */
    public record OnWorker(WorkerId worker, int count, long firstAtMillis, long lastAtMillis, String lastError) {}

    public static LaunchFailures none(Task task) {
        return new LaunchFailures(keyOf(task), task.cluster(), task.group(), List.of(), false, 0);
    }

    public static String keyOf(Task task) {
        return prefix(task.cluster(), task.group())
                + task.taskDefinition()
                + ' '
                + task.deployment()
                + ' '
                + startInputs(task.overrides()).hashCode();
    }

    private static String prefix(String cluster, String group) {
        return cluster + ' ' + group + ' ';
    }

    /** Leaves out arguments and environment variables, in which the jobs of one batch differ. */
    private static String startInputs(@Nullable TaskOverride overrides) {
        if (overrides == null) {
            return "";
        }
        var inputs = new ArrayList<@Nullable Object>();
        inputs.add(overrides.executionRoleArn());
        inputs.add(overrides.taskRoleArn());
        inputs.add(overrides.memory());
        for (ContainerOverride each : overrides.containerOverrides()) {
            inputs.add(each.name());
            inputs.add(each.memory());
            each.command().stream().limit(1).forEach(inputs::add);
            each.environmentFiles().forEach(file -> inputs.add(file.value()));
        }
        return inputs.toString();
    }

    /** The workers that failed to start the kind of a group's tasks that failed last. */
    public static Set<WorkerId> workersOf(ClusterState state, String cluster, String group) {
        var rows = state.state().get(TABLE);
        if (rows.size() == 0) {
            return Set.of();
        }
        String prefix = prefix(cluster, group);
        return rows
                .streamFrom(prefix)
                .takeWhile(each -> each.getKey().startsWith(prefix))
                .map(Map.Entry::getValue)
                .max(Comparator.comparingLong(LaunchFailures::updatedAtMillis))
                .stream()
                .flatMap(row -> row.workers().stream())
                .map(OnWorker::worker)
                .collect(Collectors.toSet());
    }

    public @Nullable OnWorker on(WorkerId worker) {
        return workers.stream()
                .filter(each -> each.worker().equals(worker))
                .findFirst()
                .orElse(null);
    }

    public static String errorOf(Task task) {
        return Reasons.truncate(String.valueOf(task.stoppedReason()), MAX_ERROR_LENGTH);
    }

    /** One more task has failed to start. */
    public LaunchFailures plus(Task task, long nowMillis) {
        OnWorker known = on(task.worker());
        var all = new ArrayList<>(workers);
        all.remove(known);
        all.add(new OnWorker(
                task.worker(),
                known == null ? 1 : known.count() + 1,
                known == null ? nowMillis : known.firstAtMillis(),
                nowMillis,
                errorOf(task)));
        List<OnWorker> kept = all.subList(Math.max(0, all.size() - MAX_WORKERS), all.size());
        return new LaunchFailures(key, cluster, group, kept, confirmed, nowMillis);
    }

    public LaunchFailures confirm() {
        return new LaunchFailures(key, cluster, group, workers, true, updatedAtMillis);
    }
}
