package io.gantry.launcher.lab.fault;

import io.gantry.launcher.client.Remote;
import io.gantry.launcher.text.Failure;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.Service;
import software.amazon.awssdk.services.ecs.model.Task;

/**
 * Where an experiment runs.
 *
 * @param service the experiment's service, which is the default target of faults
 * @param killedTasks ARNs; ECS reports the tasks of a dead worker as running for a while
 */
public record Environment(
        Remote remote, String cluster, @Nullable String service, FisClient fis, Set<String> killedTasks) {
    public Environment(Remote remote, String cluster, @Nullable String service, FisClient fis) {
        this(remote, cluster, service, fis, ConcurrentHashMap.newKeySet());
    }

    /** Adds to {@code killedTasks}, except the tasks whose containers may restart in place. */
    public void noteKilled(List<Task> tasks) {
        var restarts = new HashMap<String, Boolean>();
        for (Task task : tasks) {
            if (!restarts.computeIfAbsent(task.taskDefinitionArn(), _ -> restartsInPlace(task))) {
                killedTasks.add(task.taskArn());
            }
        }
    }

    private boolean restartsInPlace(Task task) {
        return remote.reader().definitionOf(task).containerDefinitions().stream()
                .filter(container -> !Boolean.FALSE.equals(container.essential()))
                .allMatch(container -> container.restartPolicy() != null
                        && container.restartPolicy().enabled());
    }

    /** The service that a fault names, or else the experiment's. */
    public String serviceOr(@Nullable String named) {
        String chosen = named != null ? named : service;
        if (chosen == null) {
            throw new Failure("Name a service, in the fault or at the top of the file.");
        }
        return chosen;
    }

    /** At least one, sorted by ARN. */
    public List<Task> runningTasks(String serviceName) {
        List<Task> tasks = remote.reader().tasks(cluster, serviceName).stream()
                .filter(task -> "RUNNING".equals(task.lastStatus()))
                .filter(task -> !killedTasks.contains(task.taskArn()))
                .sorted(Comparator.comparing(Task::taskArn))
                .toList();
        if (tasks.isEmpty()) {
            throw new Failure("Service %s has no running task.".formatted(serviceName));
        }
        return tasks;
    }

    /** A service as the target of a FIS action. */
    public Map<String, Object> target(String serviceName) {
        Service found = remote.reader().service(cluster, serviceName);
        if (found == null) {
            throw new Failure("There is no service %s in cluster %s.".formatted(serviceName, cluster));
        }
        return FisAction.byArn("gantry:ecs:service", List.of(found.serviceArn()));
    }
}
