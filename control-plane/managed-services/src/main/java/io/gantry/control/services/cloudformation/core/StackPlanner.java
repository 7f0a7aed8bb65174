package io.gantry.control.services.cloudformation.core;

import io.gantry.control.services.cloudformation.core.ResourceRow.Progress;
import io.gantry.control.services.cloudformation.core.Status.Phase;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Decides which resources of a stack can take a step. */
public final class StackPlanner {
    /**
     * The next steps of a phase.
     *
     * @param ready the resources that are changing or can begin to; empty once the phase is over
     * @param cancelled whether creations and updates end without waiting for their resource
     */
    public record Plan(List<ResourceRow> ready, boolean cancelled) {}

    private StackPlanner() {}

    public static Plan plan(StackRow stack, List<ResourceRow> rows) {
        Phase phase = stack.status().phase();
        List<ResourceRow> unfinished =
                rows.stream().filter(row -> row.progress() != Progress.DONE).toList();
        boolean failed = unfinished.stream().anyMatch(row -> row.progress() == Progress.FAILED);
        boolean cancelled = phase == Phase.APPLY
                && (stack.progress().cancellation() != null
                        || (failed && stack.operation().onFailure() != StackOperation.FailureMode.DO_NOTHING));
        Predicate<ResourceRow> unblocked = phase == Phase.APPLY || phase == Phase.RESTORE
                ? afterDependencies(phase, unfinished)
                : afterDependents(unfinished);
        List<ResourceRow> ready = unfinished.stream()
                .filter(row -> row.change() != null
                        || (!cancelled && row.progress() == Progress.PENDING && unblocked.test(row)))
                .toList();
        // Obsolete instances of different revisions can depend on each other in a cycle.
        boolean cycle = ready.isEmpty() && !failed && !cancelled && !unfinished.isEmpty();
        return new Plan(cycle ? List.of(unfinished.getFirst()) : ready, cancelled);
    }

    private static Predicate<ResourceRow> afterDependencies(Phase phase, List<ResourceRow> unfinished) {
        Set<String> waiting = unfinished.stream().map(ResourceRow::logicalId).collect(Collectors.toSet());
        return row -> (phase == Phase.APPLY
                        ? Objects.requireNonNull(row.declaration()).dependencies()
                        : row.subject().dependencies())
                .stream().noneMatch(waiting::contains);
    }

    private static Predicate<ResourceRow> afterDependents(List<ResourceRow> unfinished) {
        Set<String> needed = unfinished.stream()
                .flatMap(row -> row.instances().obsolete().stream())
                .flatMap(instance -> instance.dependencies().stream())
                .collect(Collectors.toSet());
        return row -> !needed.contains(row.logicalId());
    }
}
