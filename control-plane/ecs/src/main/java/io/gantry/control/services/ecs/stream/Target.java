package io.gantry.control.services.ecs.stream;

import io.gantry.common.acs.AcsMessage.GantryStreamMessage;
import io.gantry.common.check.Check;
import io.gantry.common.model.Arn;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.services.ecs.core.state.Cluster;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Container;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.stream.StreamRequest.Kind;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The container that a stream leads to, and where it is.
 *
 * @param node that holds the worker's connection, as far as is known
 */
record Target(WorkerId worker, String node, Task task, String taskArn, String container) {
    private static final int ID_LENGTH = 32;
    private static final int MAX_LISTED_MATCHES = 5;

    /** Resolves a request, or rejects it with the reason. */
    static Target of(ClusterState state, StreamRequest request) {
        InstallationIdentity realm = state.realm();
        if (realm == null) {
            throw new StreamRefused(503, "ServerException", "The control plane has no quorum yet. Try again.");
        }
        Cluster cluster = cluster(state, request.cluster());
        Task task = task(state, cluster.name(), request.task());
        Container container = container(task, request.container());
        if (request.kind() == Kind.EXEC) {
            checkRunning(task, container);
        }
        Worker worker = worker(state, task, request);
        return new Target(
                worker.id(),
                Check.present(worker.node(), worker),
                task,
                Arn.ecs(realm.region(), realm.account(), "task/" + task.cluster() + '/' + task.id())
                        .toString(),
                container.name());
    }

    private static Cluster cluster(ClusterState state, String given) {
        String name = given.substring(given.lastIndexOf('/') + 1);
        Cluster cluster = state.clusters().get(name);
        if (cluster == null || !cluster.active()) {
            throw StreamRefused.notFound("ClusterNotFoundException", "There is no cluster '%s'.".formatted(name));
        }
        return cluster;
    }

    private static boolean begins(Task task, String prefix) {
        return task.id().toString().startsWith(prefix);
    }

    static Task task(ClusterState state, String cluster, String given) {
        String prefix = given.substring(given.lastIndexOf('/') + 1).toLowerCase(Locale.ROOT);
        if (prefix.isEmpty()
                || prefix.length() > ID_LENGTH
                || !prefix.chars().allMatch(each -> Character.digit(each, 16) >= 0)) {
            throw StreamRefused.badRequest(
                    "'%s' is not a task: an ARN, an id of 32 hex digits, or the beginning of one".formatted(given)
                            + " is needed.");
        }
        // Ids sort as their texts do, so those that begin alike are neighbours.
        TaskId from = TaskId.parse(prefix + "0".repeat(ID_LENGTH - prefix.length()));
        List<Task> found = Stream.of(false, true)
                .flatMap(stopped -> state.tasksIn(cluster, stopped, from).takeWhile(task -> begins(task, prefix)))
                .limit(MAX_LISTED_MATCHES + 1L)
                .toList();
        if (found.isEmpty()) {
            throw StreamRefused.notFound(
                    "TaskNotFoundException",
                    "There is no task '%s' in the cluster %s; stopped ones are forgotten after a while."
                            .formatted(given, cluster));
        }
        if (found.size() > 1) {
            String ids = found.stream()
                    .limit(MAX_LISTED_MATCHES)
                    .map(task -> task.id().toString())
                    .collect(Collectors.joining(", "));
            throw StreamRefused.conflict(
                    "AmbiguousTaskException",
                    "Several tasks begin with '%s': %s%s"
                            .formatted(prefix, ids, found.size() > MAX_LISTED_MATCHES ? " and others." : "."));
        }
        return found.getFirst();
    }

    /** Without a name the only one is meant, or the first essential one. */
    static Container container(Task task, @Nullable String name) {
        List<Container> all = task.containers();
        for (Container each : all) {
            boolean meant = name == null
                    ? all.size() == 1 || each.essential()
                    : each.name().equals(name);
            if (meant) {
                return each;
            }
        }
        String names = all.stream().map(Container::name).collect(Collectors.joining(", "));
        throw StreamRefused.notFound(
                "ContainerNotFoundException",
                name == null
                        ? "Name one of the containers: %s.".formatted(names)
                        : "The task has no container '%s', only %s.".formatted(name, names));
    }

    private static void checkRunning(Task task, Container container) {
        if (task.last() == Status.STOPPED) {
            throw StreamRefused.conflict(
                    "TaskNotRunningException",
                    "The task %s is STOPPED%s"
                            .formatted(task.id(), task.stoppedReason() == null ? "." : ": " + task.stoppedReason()));
        }
        if (container.last() != Status.RUNNING) {
            throw StreamRefused.conflict(
                    "TaskNotRunningException",
                    "The container %s of the task %s is %s, not RUNNING."
                            .formatted(container.name(), task.id(), container.last()));
        }
    }

    private static Worker worker(ClusterState state, Task task, StreamRequest request) {
        Worker worker = state.workers().get(task.worker());
        if (worker == null || worker.status() == Worker.Status.INACTIVE) {
            throw StreamRefused.conflict(
                    "WorkerNotConnectedException",
                    "The worker %s, which the task was placed on, has been deregistered.".formatted(task.worker()));
        }
        if (!worker.connected()) {
            throw StreamRefused.conflict(
                    "WorkerNotConnectedException",
                    "The worker %s, which the task is on, is not connected.".formatted(worker.id()));
        }
        if (!worker.attributes().containsKey(GantryStreamMessage.CAPABILITY)) {
            throw StreamRefused.conflict(
                    "WorkerTooOldException",
                    "The agent of the worker %s is Amazon's, which does not carry streams.".formatted(worker.id()));
        }
        if (request.tty() && !worker.attributes().containsKey(GantryStreamMessage.TTY_CAPABILITY)) {
            throw StreamRefused.conflict(
                    "TtyNotSupportedException",
                    "The worker %s runs plain processes and has no terminals to give; ask without."
                            .formatted(worker.id()));
        }
        return worker;
    }
}
