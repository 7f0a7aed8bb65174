package io.gantry.control.services.ecs.api.task;

import io.gantry.common.model.TaskId;
import io.gantry.common.wire.JsonAnswer;
import io.gantry.control.aws.JsonForm;
import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.common.EcsArns;
import io.gantry.control.services.ecs.api.common.EcsRequest;
import io.gantry.control.services.ecs.api.common.Refs;
import io.gantry.control.services.ecs.api.common.Views;
import io.gantry.control.services.ecs.api.task.TaskJsonCache.Text;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import software.amazon.awssdk.services.ecs.model.DescribeTasksRequest;
import software.amazon.awssdk.services.ecs.model.DescribeTasksResponse;
import software.amazon.awssdk.services.ecs.model.Failure;
import software.amazon.awssdk.services.ecs.model.TaskField;

/** Describes the tasks that a request names, as they are in one state. */
public final class DescribeTasks implements JsonAnswer {
    private static final int MAX_TASKS = 100;
    private static final byte[] BEGINNING = "{\"tasks\":[".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] END = "],".getBytes(StandardCharsets.US_ASCII);

    private final ClusterState state;
    private final boolean tagged;
    private final List<Text> found = new ArrayList<>(MAX_TASKS);
    private final List<Failure> failures = new ArrayList<>();

    /** The JSON of tasks, cached across requests. Thread-safe. */
    public static final class Cache {
        private final TaskJsonCache plain = new TaskJsonCache(false);
        private final TaskJsonCache tagged = new TaskJsonCache(true);
    }

    public DescribeTasks(EcsRequest log, Cache memory, DescribeTasksRequest request) {
        if (request.tasks().isEmpty()) {
            throw ApiErrors.invalid("Tasks cannot be empty.");
        }
        if (request.tasks().size() > MAX_TASKS) {
            throw ApiErrors.invalid("Tasks cannot have more than 100 elements.");
        }
        ApiErrors.checkModel(request, ApiErrors::invalid);
        this.state = log.fresh();
        this.tagged = request.include().contains(TaskField.TAGS);
        TaskJsonCache texts = tagged ? memory.tagged : memory.plain;
        EcsArns names = EcsArns.of(state);
        var refs = new Refs(names);
        String cluster = refs.cluster(state, request.cluster()).name();
        for (String given : request.tasks()) {
            TaskId id = refs.task(cluster, given);
            Text text = id == null ? null : texts.find(state, id);
            if (text == null || !text.task().cluster().equals(cluster)) {
                failures.add(Views.missing(names.task(cluster, refs.taskId(cluster, given))));
            } else {
                found.add(text);
            }
        }
    }

    @Override
    public List<byte[]> json() {
        List<byte[]> parts = new ArrayList<>(found.size() + 3);
        parts.add(BEGINNING);
        for (Text text : found) {
            parts.add(parts.size() == 1 ? withoutFirst(text.json()) : text.json());
        }
        parts.add(END);
        parts.add(withoutFirst(
                JsonForm.of(DescribeTasksResponse.builder().failures(failures).build())));
        return parts;
    }

    private static byte[] withoutFirst(byte[] text) {
        return Arrays.copyOfRange(text, 1, text.length);
    }

    @Override
    public DescribeTasksResponse model() {
        var view = new TaskView(state);
        return DescribeTasksResponse.builder()
                .tasks(found.stream().map(text -> view.of(text.task(), tagged)).toList())
                .failures(failures)
                .build();
    }
}
