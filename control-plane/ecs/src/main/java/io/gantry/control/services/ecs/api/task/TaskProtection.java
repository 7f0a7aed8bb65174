package io.gantry.control.services.ecs.api.task;

import io.gantry.common.model.TaskId;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.common.EcsArns;
import io.gantry.control.services.ecs.api.common.EcsRequest;
import io.gantry.control.services.ecs.api.common.Refs;
import io.gantry.control.services.ecs.api.common.Views;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.Failure;
import software.amazon.awssdk.services.ecs.model.GetTaskProtectionRequest;
import software.amazon.awssdk.services.ecs.model.GetTaskProtectionResponse;
import software.amazon.awssdk.services.ecs.model.ProtectedTask;
import software.amazon.awssdk.services.ecs.model.UpdateTaskProtectionRequest;
import software.amazon.awssdk.services.ecs.model.UpdateTaskProtectionResponse;

/**
 * The operations by which tasks of services are kept from being scaled in.
 *
 * @see <a href="https://docs.aws.amazon.com/AmazonECS/latest/developerguide/task-scale-in-protection.html">Task
 *     scale-in protection</a>
 */
public final class TaskProtection {
    private static final int MAX_READ = 100;
    private static final int MAX_CHANGED = 10;
    private static final int MIN_MINUTES = 1;
    private static final int MAX_MINUTES = 2_880;
    private static final int DEFAULT_MINUTES = 120;
    private static final long MILLIS_PER_MINUTE = 60_000;

    private final EcsRequest log;

    public TaskProtection(EcsRequest log) {
        this.log = log;
    }

    public GetTaskProtectionResponse read(GetTaskProtectionRequest request) {
        checkCount(request.tasks(), MAX_READ);
        ClusterState state = log.fresh();
        var answer = new Answer(state, request.cluster());
        for (String given : request.tasks()) {
            Task task = answer.find(given);
            if (task != null) {
                answer.show(task);
            }
        }
        return GetTaskProtectionResponse.builder()
                .protectedTasks(answer.shown)
                .failures(answer.failures)
                .build();
    }

    public UpdateTaskProtectionResponse update(UpdateTaskProtectionRequest request) {
        checkCount(request.tasks(), MAX_CHANGED);
        int minutes = Objects.requireNonNullElse(request.expiresInMinutes(), DEFAULT_MINUTES);
        if (minutes < MIN_MINUTES || minutes > MAX_MINUTES) {
            throw ApiErrors.invalid("Invalid value for 'expiresInMinutes'. The value must be between 1 and 2880.");
        }
        var known = new Answer(log.fresh(), request.cluster());
        List<TaskId> tasks = request.tasks().stream()
                .map(known::find)
                .filter(Objects::nonNull)
                .filter(Task::wanted)
                .map(Task::id)
                .distinct()
                .toList();
        Set<TaskId> blocked = Set.of();
        if (!tasks.isEmpty()) {
            long millis = request.protectionEnabled() ? minutes * MILLIS_PER_MINUTE : 0;
            Reply reply = log.accept(new TaskCommand.ProtectTasks(tasks, millis));
            if (!(reply instanceof EcsReply.Protected(var _, List<TaskId> refused))) {
                throw new IllegalStateException("unexpected reply " + reply);
            }
            blocked = new HashSet<>(refused);
        }
        return answer(request, blocked);
    }

    /** Describes the tasks after the update; some may have stopped meanwhile. */
    private UpdateTaskProtectionResponse answer(UpdateTaskProtectionRequest request, Set<TaskId> blocked) {
        var answer = new Answer(log.state(), request.cluster());
        for (String given : request.tasks()) {
            Task task = answer.find(given);
            if (task == null) {
                continue;
            }
            if (blocked.contains(task.id())) {
                answer.fail(
                        task,
                        "DEPLOYMENT_BLOCKED",
                        "The service has as many protected tasks as it should have tasks, or more."
                                + " End the protection of others, wait for it to expire, or"
                                + " increase the desired count.");
            } else if (!task.wanted()) {
                answer.fail(task, "TASK_NOT_VALID", "The task has stopped or is stopping.");
            } else {
                answer.show(task);
            }
        }
        return UpdateTaskProtectionResponse.builder()
                .protectedTasks(answer.shown)
                .failures(answer.failures)
                .build();
    }

    private static void checkCount(List<String> tasks, int max) {
        if (tasks.isEmpty()) {
            throw ApiErrors.invalid("Tasks cannot be empty.");
        }
        if (tasks.size() > max) {
            throw ApiErrors.invalid("Tasks cannot have more than " + max + " elements.");
        }
    }

    /** Collects the protected tasks and the failures of a response. */
    private static final class Answer {
        private final ClusterState state;
        private final EcsArns names;
        private final Refs refs;
        private final String cluster;
        private final List<ProtectedTask> shown = new ArrayList<>();
        private final List<Failure> failures = new ArrayList<>();

        Answer(ClusterState state, String cluster) {
            this.state = state;
            this.names = EcsArns.of(state);
            this.refs = new Refs(names);
            this.cluster = refs.cluster(state, cluster).name();
        }

        /** A task of a service; null for others, which are put down as failures. */
        @Nullable Task find(String given) {
            Task task = Tasks.find(state, refs.task(cluster, given), cluster);
            if (task == null) {
                failures.add(Views.missing(names.task(cluster, refs.taskId(cluster, given))));
                return null;
            }
            if (task.service() == null || task.service().isDaemon()) {
                fail(
                        task,
                        "TASK_NOT_VALID",
                        "The task does not belong to a service. Only tasks of services can be" + " protected.");
                return null;
            }
            return task;
        }

        void fail(Task task, String reason, String detail) {
            failures.add(Failure.builder()
                    .arn(names.task(cluster, task.id()))
                    .reason(reason)
                    .detail(detail)
                    .build());
        }

        void show(Task task) {
            boolean now = task.isProtected(state.nowMillis());
            shown.add(ProtectedTask.builder()
                    .taskArn(names.task(cluster, task.id()))
                    .protectionEnabled(now)
                    .expirationDate(now ? Views.time(task.protectedUntilMillis()) : null)
                    .build());
        }
    }
}
