package io.gantry.control.services.cloudformation.core;

import static io.gantry.control.services.cloudformation.core.StackState.RESOURCES;
import static io.gantry.control.services.cloudformation.core.StackState.STACKS;

import io.gantry.control.kernel.state.Tx;
import io.gantry.control.services.cloudformation.core.ResourceRow.Progress;
import io.gantry.control.services.cloudformation.core.Status.Phase;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Moves a stack to a status, and prepares its resources for the phase that this begins. */
final class StackTransitions {
    static final String USER_INITIATED = "User Initiated";
    private static final long DELETED_RETENTION_MILLIS = Duration.ofDays(7).toMillis();

    private StackTransitions() {}

    static void enter(Tx tx, StackRow stack, Status status, @Nullable String reason) {
        long now = tx.nowMillis();
        boolean updated = status == Status.UPDATE_IN_PROGRESS;
        StackRow next = stack.withProgress(new StackRow.Progress(
                status,
                reason,
                tx.sequence(),
                now,
                updated ? now : stack.progress().updatedAtMillis(),
                null));
        if (status == Status.UPDATE_ROLLBACK_IN_PROGRESS) {
            next = next.withRevision(stack.committed());
        }
        Exports.updateImports(tx, tx.get(STACKS, stack.key()), next);
        tx.put(STACKS, next);
        EventRow.add(
                tx,
                next,
                next.name(),
                new ResourceRow.Report(StackState.STACK_TYPE, next.id(), next.statusName(), reason, now));
        if (NestedStacks.isHeld(tx, next)) {
            return;
        }
        NestedStacks.followParent(tx, next);
        for (ResourceRow row : StackState.resources(tx, next)) {
            prepare(tx, next, row);
        }
        if (status == Status.DELETE_IN_PROGRESS) {
            Exports.replace(tx, next, List.of());
            StackState.removeAll(tx, StackState.CHANGE_SETS, next.key());
        } else if (status == Status.DELETE_COMPLETE) {
            tx.schedule(now + DELETED_RETENTION_MILLIS, StackState.Expiry.FORGET_STACK, next.key());
        } else if (status == Status.CREATE_IN_PROGRESS && next.operation().timeoutMinutes() != null) {
            tx.schedule(now + next.operation().timeoutMinutes() * 60_000L, StackState.Expiry.STACK_TIMEOUT, next.key());
        }
    }

    private static void prepare(Tx tx, StackRow stack, ResourceRow row) {
        if (row.change() != null) {
            // The deletion of a stack continues those that its rollback began.
            return;
        }
        boolean retainExceptOnCreate = stack.operation().retainExceptOnCreate();
        Instances before = row.instances();
        if (row.declaration() != null
                && row.declaration().importedId() != null
                && before.committed() == null
                && (stack.status().phase() == Phase.DELETE || stack.status().phase() == Phase.RESTORE)) {
            // An import that fails lets go of its resources, and deletes none.
            before = Instances.NONE;
        }
        Instances after = switch (stack.status()) {
            case CREATE_COMPLETE, UPDATE_COMPLETE_CLEANUP_IN_PROGRESS ->
                (row.declaration() == null ? before.retire() : before).commit();
            case UPDATE_ROLLBACK_COMPLETE_CLEANUP_IN_PROGRESS -> before.commit();
            case UPDATE_ROLLBACK_IN_PROGRESS -> before.rollBack(retainExceptOnCreate);
            case ROLLBACK_IN_PROGRESS -> before.undoCreation(retainExceptOnCreate);
            case DELETE_IN_PROGRESS ->
                (stack.committed() == null ? before.undoCreation(retainExceptOnCreate) : before.retire()).commit();
            case UPDATE_IN_PROGRESS, UPDATE_FAILED -> before.orCommitted();
            default -> before;
        };
        Phase phase = stack.status().phase();
        boolean pending = switch (phase) {
            case IDLE -> false;
            case APPLY -> row.declaration() != null;
            case RESTORE -> after.current() != null;
            case DELETE, CLEANUP -> !after.obsolete().isEmpty();
        };
        boolean updateEnded =
                stack.status() == Status.UPDATE_COMPLETE || stack.status() == Status.UPDATE_ROLLBACK_COMPLETE;
        if (updateEnded && after.current() == null) {
            tx.remove(RESOURCES, row.key());
            return;
        }
        ResourceRow next = row.with(after, pending ? Progress.PENDING : Progress.DONE, null);
        ResourceRow.Report last = row.report();
        if (phase == Phase.DELETE && !pending && last != null && last.status().equals("CREATE_FAILED")) {
            var deleted =
                    new ResourceRow.Report(last.type(), last.physicalId(), "DELETE_COMPLETE", null, tx.nowMillis());
            next = next.withReport(deleted);
            EventRow.add(tx, stack, row.logicalId(), deleted);
        }
        tx.put(RESOURCES, next.withVersion(tx.sequence()));
    }

    /** Lets a creation or update begin no further change; the phase then ends as a failure. */
    static void cancel(Tx tx, StackRow stack, String reason) {
        StackRow.Progress now = stack.progress();
        tx.put(
                STACKS,
                stack.withProgress(new StackRow.Progress(
                        now.status(), now.reason(), tx.sequence(), now.sinceMillis(), now.updatedAtMillis(), reason)));
    }

    static void timeOut(Tx tx, String key) {
        StackRow stack = tx.get(STACKS, key);
        if (stack != null
                && stack.status() == Status.CREATE_IN_PROGRESS
                && stack.progress().cancellation() == null) {
            cancel(tx, stack, "Stack creation time exceeded the specified timeout");
        }
    }
}
