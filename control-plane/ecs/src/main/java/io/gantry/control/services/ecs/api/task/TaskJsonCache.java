package io.gantry.control.services.ecs.api.task;

import io.gantry.common.model.TaskId;
import io.gantry.control.aws.JsonForm;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.Worker;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Caches the JSON of tasks. Waiters poll the same tasks, most of which have not changed, and serializing them again
 * would be nine tenths of the work. Thread-safe.
 */
final class TaskJsonCache {
    /** Some 20 MB. */
    private static final int MAX_ENTRIES = 16_384;

    private final boolean tagged;
    private final Map<TaskId, Text> texts = new ConcurrentHashMap<>();

    /** The state of the last lookup, which the cache must not keep alive. */
    private volatile WeakReference<ClusterState> latest = new WeakReference<>(null);

    /**
     * Creates an empty cache.
     *
     * @param tagged whether tasks are written with their tags
     */
    TaskJsonCache(boolean tagged) {
        this.tagged = tagged;
    }

    /** A task's JSON, and all that it was made of. */
    static final class Text {
        private final Task task;
        private final @Nullable Worker worker;
        private final @Nullable TaskDefinitionRow definition;
        private final byte[] json;

        /** The last state for which it was known to be current. */
        private volatile WeakReference<ClusterState> state;

        private Text(
                Task task,
                @Nullable Worker worker,
                @Nullable TaskDefinitionRow definition,
                byte[] json,
                WeakReference<ClusterState> state) {
            this.task = task;
            this.worker = worker;
            this.definition = definition;
            this.json = json;
            this.state = state;
        }

        Task task() {
            return task;
        }

        /** After a comma, as in a list that has begun; not to be changed. */
        byte[] json() {
            return json;
        }

        /** States share what has not changed from one to the next. */
        @SuppressWarnings("ReferenceEquality")
        private boolean isOf(Task now, @Nullable Worker workerNow, @Nullable TaskDefinitionRow definitionNow) {
            return task == now && worker == workerNow && definition == definitionNow;
        }
    }

    /** A task of a state, also one that has no place; null if there is none. */
    @SuppressWarnings("ReferenceEquality") // These references have no other equality.
    @Nullable Text find(ClusterState state, TaskId id) {
        WeakReference<ClusterState> asked = reference(state);
        Text known = texts.get(id);
        if (known != null && known.state == asked) {
            return known;
        }
        Task task = state.described(id);
        if (task == null) {
            return null;
        }
        Worker worker = state.workers().get(task.worker());
        TaskDefinitionRow definition = state.taskDefinitions().get(task.taskDefinition());
        if (known != null && known.isOf(task, worker, definition)) {
            known.state = asked;
            return known;
        }
        byte[] json = JsonForm.of(new TaskView(state).of(task, tagged));
        byte[] listed =
                ByteBuffer.allocate(1 + json.length).put((byte) ',').put(json).array();
        var text = new Text(task, worker, definition, listed, asked);
        if (texts.size() >= MAX_ENTRIES) {
            texts.clear();
        }
        texts.put(id, text);
        return text;
    }

    /** The same one for as long as nothing changes. */
    private WeakReference<ClusterState> reference(ClusterState state) {
        WeakReference<ClusterState> known = latest;
        if (!known.refersTo(state)) {
            known = new WeakReference<>(state);
            latest = known;
        }
        return known;
    }
}
