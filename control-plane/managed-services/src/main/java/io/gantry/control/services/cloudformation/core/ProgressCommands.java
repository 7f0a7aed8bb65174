package io.gantry.control.services.cloudformation.core;

import static io.gantry.control.services.cloudformation.core.StackState.RESOURCES;
import static io.gantry.control.services.cloudformation.core.StackState.STACKS;
import static io.gantry.control.services.cloudformation.core.StackTransitions.enter;

import io.gantry.control.aws.core.Content;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.services.cloudformation.core.ResourceRow.Report;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The controller's commands. Their versions keep a deposed leader from storing anything. */
public final class ProgressCommands {
    /** Replaces the row of the same version. A new report becomes an event. */
    public record UpdateResource(ResourceRow row) implements Command {}

    /**
     * The outputs of a template whose resources are all complete.
     *
     * @param changedExports those of the exports that had another value
     */
    public record Outputs(@Nullable Content values, List<String> exports, List<String> changedExports) {}

    /**
     * Ends the phase of a stack, in which no resource can take another step.
     *
     * @param failure why the outputs could not be evaluated
     */
    public record FinishPhase(
            String stack,
            long version,
            @Nullable Outputs outputs,
            @Nullable String failure) implements Command {}

    private ProgressCommands() {}

    static Reply updateResource(Tx tx, UpdateResource update) {
        ResourceRow row = update.row();
        ResourceRow stored = tx.get(RESOURCES, row.key());
        StackRow stack = tx.get(STACKS, row.stack());
        if (stack == null
                || stored == null
                || stored.version() != row.version()
                || !StackState.canCommit(tx, row.contents(), stored.contents())) {
            return StackState.STALE;
        }
        Report report = row.report();
        if (report != null && !report.equals(stored.report())) {
            EventRow.add(tx, stack, row.logicalId(), report);
            // The cleanup of a replaced instance does not change the status of its successor.
            if (stack.status().phase() == Status.Phase.CLEANUP
                    && row.instances().current() != null
                    && stored.report() != null) {
                row = row.withReport(stored.report());
            }
        }
        OpenChange.update(tx, stored.change(), row.change());
        tx.put(RESOURCES, row.withVersion(tx.sequence()));
        return Reply.DONE;
    }

    static Reply finishPhase(Tx tx, FinishPhase finish) {
        StackRow stack = tx.get(STACKS, finish.stack());
        if (stack == null || stack.progress().version() != finish.version() || NestedStacks.mustWait(tx, stack)) {
            return StackState.STALE;
        }
        List<ResourceRow> rows = StackState.resources(tx, stack);
        if (!StackPlanner.plan(stack, rows).ready().isEmpty()) {
            return StackState.STALE;
        }
        String failure = failure(rows);
        switch (stack.status()) {
            case CREATE_IN_PROGRESS, UPDATE_IN_PROGRESS -> {
                return finishApply(
                        tx,
                        stack,
                        finish,
                        stack.progress().cancellation() != null
                                ? stack.progress().cancellation()
                                : failure);
            }
            case ROLLBACK_IN_PROGRESS ->
                enter(tx, stack, failure == null ? Status.ROLLBACK_COMPLETE : Status.ROLLBACK_FAILED, failure);
            case DELETE_IN_PROGRESS ->
                enter(tx, stack, failure == null ? Status.DELETE_COMPLETE : Status.DELETE_FAILED, failure);
            case UPDATE_ROLLBACK_IN_PROGRESS -> {
                if (failure != null) {
                    enter(tx, stack, Status.UPDATE_ROLLBACK_FAILED, failure);
                } else {
                    enter(
                            tx,
                            stack,
                            Status.UPDATE_ROLLBACK_COMPLETE_CLEANUP_IN_PROGRESS,
                            NestedStacks.hold(tx, stack) ? NestedStacks.WAITING : null);
                }
            }
            case UPDATE_COMPLETE_CLEANUP_IN_PROGRESS -> enter(tx, stack, Status.UPDATE_COMPLETE, leftBehind(tx, stack));
            case UPDATE_ROLLBACK_COMPLETE_CLEANUP_IN_PROGRESS ->
                enter(tx, stack, Status.UPDATE_ROLLBACK_COMPLETE, leftBehind(tx, stack));
            default -> {
                return StackState.STALE;
            }
        }
        return Reply.DONE;
    }

    private static Reply finishApply(Tx tx, StackRow stack, FinishPhase finish, @Nullable String resourceFailure) {
        Outputs outputs = finish.outputs();
        String failure = resourceFailure != null
                ? resourceFailure
                : outputs == null
                        ? finish.failure()
                        : Exports.conflict(tx, stack, outputs.exports(), outputs.changedExports());
        if (failure != null) {
            fail(tx, stack, failure);
        } else if (outputs == null || !StackState.canCommit(tx, Stream.ofNullable(outputs.values()), Stream.empty())) {
            return StackState.STALE;
        } else if (NestedStacks.hold(tx, stack)) {
            Exports.replace(tx, stack, outputs.exports());
            enter(
                    tx,
                    stack.withOutputs(outputs.values()),
                    Status.UPDATE_COMPLETE_CLEANUP_IN_PROGRESS,
                    NestedStacks.WAITING);
        } else {
            Exports.replace(tx, stack, outputs.exports());
            enter(
                    tx,
                    stack.commit(outputs.values()),
                    stack.status() == Status.CREATE_IN_PROGRESS
                            ? Status.CREATE_COMPLETE
                            : Status.UPDATE_COMPLETE_CLEANUP_IN_PROGRESS,
                    null);
        }
        return Reply.DONE;
    }

    private static void fail(Tx tx, StackRow stack, String reason) {
        Status next = switch (stack.operation().onFailure()) {
            case DO_NOTHING ->
                stack.status() == Status.CREATE_IN_PROGRESS ? Status.CREATE_FAILED : Status.UPDATE_FAILED;
            case DELETE -> Status.DELETE_IN_PROGRESS;
            case ROLLBACK ->
                stack.committed() == null ? Status.ROLLBACK_IN_PROGRESS : Status.UPDATE_ROLLBACK_IN_PROGRESS;
        };
        enter(
                tx,
                stack,
                next,
                next == Status.ROLLBACK_IN_PROGRESS
                        ? reason.replaceFirst("\\.$", "") + ". Rollback requested by user."
                        : reason);
    }

    /** Names the failed resources by their action; null if there is none. */
    private static @Nullable String failure(List<ResourceRow> rows) {
        var byAction = new TreeMap<String, List<String>>();
        for (ResourceRow row : rows) {
            if (row.progress() == ResourceRow.Progress.FAILED && row.report() != null) {
                String action = row.report().status().replace("_FAILED", "").toLowerCase(Locale.ROOT);
                byAction.computeIfAbsent(action, _ -> new ArrayList<>()).add(row.logicalId());
            }
        }
        return byAction.isEmpty()
                ? null
                : byAction.entrySet().stream()
                        .map(entry -> "The following resource(s) failed to %s: %s."
                                .formatted(entry.getKey(), entry.getValue()))
                        .collect(Collectors.joining(" "));
    }

    private static @Nullable String leftBehind(Tx tx, StackRow stack) {
        boolean any = StackState.rows(tx, StackState.EVENTS, stack.key())
                .takeWhile(event -> !event.report().physicalId().equals(stack.id()))
                .anyMatch(event -> event.report().status().equals("DELETE_FAILED"));
        return any ? "Update successful. One or more resources could not be deleted." : null;
    }
}
