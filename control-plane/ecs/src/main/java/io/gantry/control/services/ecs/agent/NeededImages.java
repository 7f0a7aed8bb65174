package io.gantry.control.services.ecs.agent;

import io.gantry.common.acs.AcsMessage.GantryImagesMessage;
import io.gantry.common.acs.AcsMessage.GantryStreamMessage;
import io.gantry.common.model.ManagedTasks;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.Worker;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;

/** Tells the workers of the Fargate pool which images managed tasks need, so that their cleaners keep those. */
final class NeededImages {
    /** A task holds its image for longer than this, so the list has the image before a cleaner can remove it. */
    private static final Duration MAX_AGE = Duration.ofSeconds(30);

    /** Keeps the message within the size that a worker accepts. */
    private static final int MAX_IMAGES = 10_000;

    private final List<Function<State, Stream<String>>> sources =
            new CopyOnWriteArrayList<>(List.of(NeededImages::ofDefinitions));
    private @Nullable GantryImagesMessage message;
    private long listedNanos;

    void add(Function<State, Stream<String>> source) {
        sources.add(source);
    }

    void update(Collection<WorkerSession> sessions, State root, long nowNanos) {
        sessions.stream()
                .filter(session -> runsManagedTasks(root, session.worker()))
                .toList()
                .forEach(session -> session.sendImages(current(root, nowNanos)));
    }

    private static boolean runsManagedTasks(State root, WorkerId id) {
        Worker worker = ClusterState.of(root).workers().get(id);
        return worker != null
                && FargatePool.contains(root, worker)
                && worker.attributes().containsKey(GantryStreamMessage.CALLS_CAPABILITY);
    }

    private GantryImagesMessage current(State root, long nowNanos) {
        if (message == null || nowNanos - listedNanos >= MAX_AGE.toNanos()) {
            var listed = new GantryImagesMessage(sources.stream()
                    .flatMap(source -> root.everywhere().flatMap(source))
                    .distinct()
                    .limit(MAX_IMAGES)
                    .toList());
            // Sessions compare an unchanged list in constant time.
            message = message != null && listed.equals(message) ? message : listed;
            listedNanos = nowNanos;
        }
        return message;
    }

    /** A stopped server keeps its task definition. */
    private static Stream<String> ofDefinitions(State region) {
        return ClusterState.of(region)
                .taskDefinitions()
                .streamFrom(new TaskDefinitionKey(ManagedTasks.PREFIX, 0))
                .map(Map.Entry::getValue)
                .takeWhile(row -> row.key().family().startsWith(ManagedTasks.PREFIX))
                .filter(TaskDefinitionRow::active)
                .flatMap(row -> row.definition().containerDefinitions().stream())
                .map(ContainerDefinition::image);
    }
}
