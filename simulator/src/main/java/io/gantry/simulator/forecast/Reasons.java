package io.gantry.simulator.forecast;

import io.gantry.common.model.Resources;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Explains in sentences why a service lacks its desired tasks. */
final class Reasons {
    private static final List<String> FAILURE_KEYWORDS = List.of("unable", "failed", "rolling back");

    private Reasons() {}

    /**
     * The reasons, the most specific first; at least one.
     *
     * @param running how many of its tasks really run
     * @param missed those of its tasks that only the control plane believes to run
     */
    static List<String> of(ClusterState state, Service service, int running, List<Task> missed) {
        var reasons = new ArrayList<String>();
        int missing = service.desiredCount() - running;
        if (!missed.isEmpty()) {
            reasons.add("%d of its tasks are on disconnected container instances and have not been replaced"
                    .formatted(missed.size()));
        }
        state.aliveOf(service.key())
                .filter(Task::wanted)
                .flatMap(task -> Stream.ofNullable(task.targets()))
                .filter(targets -> targets.groupArn() != null)
                .findFirst()
                .ifPresent(targets -> reasons.add("a target " + targets.describe()));
        service.events().stream()
                .map(Service.Event::message)
                .filter(message -> FAILURE_KEYWORDS.stream().anyMatch(message::contains))
                .findFirst()
                .ifPresent(reasons::add);
        TaskDefinitionRow definition =
                state.taskDefinitions().get(service.primary().taskDefinition());
        if (missing > missed.size() && definition != null) {
            shortage(state, service.key().cluster(), definition.footprint().resources())
                    .ifPresent(reasons::add);
        }
        String stage = service.primary().rolloutReason();
        if (reasons.isEmpty() && stage != null) {
            reasons.add(stage);
        }
        if (reasons.isEmpty()) {
            reasons.add("%d tasks are missing".formatted(missing));
        }
        return reasons;
    }

    /** Compares a task's needs with the closest container instance; empty if one has room. */
    private static Optional<String> shortage(ClusterState state, String cluster, Resources needed) {
        List<Worker> open = state.workersOf(cluster)
                .filter(each -> each.status() == Worker.Status.ACTIVE && each.connected())
                .toList();
        if (open.stream().anyMatch(each -> needed.fitsIn(each.free()))) {
            return Optional.empty();
        }
        String closest = open.stream()
                .max(Comparator.comparingDouble(each -> share(each.free(), needed)))
                .map(each -> "the nearest container instance has " + text(each.free()))
                .orElse("no container instance is left");
        return Optional.of("each task needs %s; %s".formatted(text(needed), closest));
    }

    /** The fraction of a task that fits in the free resources. */
    private static double share(Resources free, Resources needed) {
        return Math.min(
                free.cpuUnits() / Math.max(1.0, needed.cpuUnits()),
                free.memoryMib() / Math.max(1.0, needed.memoryMib()));
    }

    private static String text(Resources resources) {
        return "%d CPU units and %d MiB".formatted(resources.cpuUnits(), resources.memoryMib());
    }
}
