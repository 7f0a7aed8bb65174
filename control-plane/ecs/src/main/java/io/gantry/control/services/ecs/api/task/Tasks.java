package io.gantry.control.services.ecs.api.task;

import io.gantry.common.model.TaskId;
import io.gantry.control.services.ecs.api.common.ApiContext;
import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.common.EcsArns;
import io.gantry.control.services.ecs.api.common.EcsRequest;
import io.gantry.control.services.ecs.api.common.Refs;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.RunTaskRequest;
import software.amazon.awssdk.services.ecs.model.RunTaskResponse;
import software.amazon.awssdk.services.ecs.model.StartTaskRequest;
import software.amazon.awssdk.services.ecs.model.StartTaskResponse;
import software.amazon.awssdk.services.ecs.model.StopTaskRequest;
import software.amazon.awssdk.services.ecs.model.StopTaskResponse;

/** The operations on tasks. */
public final class Tasks {
    private static final int MAX_REASON_LENGTH = 1_024;

    private final ApiContext context;
    private final EcsRequest log;

    public Tasks(ApiContext context, EcsRequest log) {
        this.context = context;
        this.log = log;
    }

    public RunTaskResponse run(RunTaskRequest request) {
        return new RunTask(context, log, log.fresh(), request).run();
    }

    public StartTaskResponse start(StartTaskRequest request) {
        return new StartTask(context, log, log.fresh(), request).run();
    }

    public StopTaskResponse stop(StopTaskRequest request) {
        ClusterState state = log.fresh();
        var refs = new Refs(EcsArns.of(state));
        String cluster = refs.cluster(state, request.cluster()).name();
        String reason = request.reason();
        if (reason != null && reason.length() > MAX_REASON_LENGTH) {
            throw ApiErrors.invalid("'reason' can have up to 1024 characters.");
        }
        Task task = find(state, refs.task(cluster, request.task()), cluster);
        if (task == null) {
            throw ApiErrors.invalid("The referenced task was not found.");
        }
        log.accept(new TaskCommand.StopTask(
                task.id(), "UserInitiated", reason == null || reason.isEmpty() ? "Task stopped by user" : reason));
        ClusterState after = log.state();
        Task stopped = after.described(task.id());
        return StopTaskResponse.builder()
                .task(new TaskView(after).of(stopped == null ? task : stopped, false))
                .build();
    }

    /** A task of the cluster, or null. */
    static @Nullable Task find(ClusterState state, @Nullable TaskId id, String cluster) {
        Task task = id == null ? null : state.described(id);
        return task != null && task.cluster().equals(cluster) ? task : null;
    }
}
