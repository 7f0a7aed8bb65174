package io.gantry.control.services.cloudformation.core;

import io.gantry.control.aws.core.Content;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Limits nested stacks, and holds their cleanup until the root stack commits or rolls back. */
public final class NestedStacks {
    /** The status reason of a stack that is held. */
    public static final String WAITING = "Waiting for the parent stack";

    static final int MAX_PER_ROOT = 200;

    /** A stack that is held, with the outputs and exports that a rollback restores. */
    record Hold(String stack, @Nullable Content outputs, List<String> exports) {}

    static final Table<String, Hold> HOLDS = Table.of("cloudformation.holds", Hold.class, Hold::stack);

    private NestedStacks() {}

    /** Whether a stack may not end its phase: it is held, or its children are cleaning up. */
    public static boolean mustWait(View view, StackRow stack) {
        return isHeld(view, stack)
                || (stack.status().phase() == Status.Phase.CLEANUP
                        && !childrenInCleanup(view, stack).isEmpty());
    }

    static boolean isFull(View view, @Nullable String rootId) {
        return rootId != null
                && StackState.rows(view, StackState.BY_ROOT, StackRow.keyOf(rootId))
                                .count()
                        >= MAX_PER_ROOT;
    }

    static boolean isHeld(View view, StackRow stack) {
        return view.get(HOLDS, stack.key()) != null;
    }

    /** Holds a stack before its cleanup if its parent may roll back or is doing so. */
    static boolean hold(Tx tx, StackRow stack) {
        String parentId = stack.header().parentId();
        StackRow parent = parentId == null ? null : StackState.find(tx, parentId);
        if (parent == null || parent.committed() == null || stack.committed() == null) {
            return false;
        }
        boolean held = parent.status() == Status.UPDATE_IN_PROGRESS
                ? parent.operation().onFailure() == StackOperation.FailureMode.ROLLBACK
                : parent.status() == Status.UPDATE_ROLLBACK_IN_PROGRESS
                        && stack.status() == Status.UPDATE_ROLLBACK_IN_PROGRESS;
        if (held) {
            tx.put(HOLDS, new Hold(stack.key(), stack.outputs(), Exports.of(tx, stack)));
        }
        return held;
    }

    /** Rolls back or releases the held children of a stack that has entered a status. */
    static void followParent(Tx tx, StackRow parent) {
        for (StackRow child : childrenInCleanup(tx, parent)) {
            Hold hold = tx.get(HOLDS, child.key());
            if (hold == null) {
                continue;
            }
            if (parent.status() != Status.UPDATE_ROLLBACK_IN_PROGRESS) {
                tx.remove(HOLDS, child.key());
                StackTransitions.enter(tx, child.commit(child.outputs()), child.status(), null);
            } else if (child.status() == Status.UPDATE_COMPLETE_CLEANUP_IN_PROGRESS) {
                tx.remove(HOLDS, child.key());
                // Another stack may have taken a name that the update gave up.
                Exports.replace(tx, child, List.of());
                Exports.replace(
                        tx,
                        child,
                        hold.exports().stream()
                                .filter(name -> tx.get(Exports.EXPORTS, name) == null)
                                .toList());
                StackTransitions.enter(
                        tx,
                        child.withOutputs(hold.outputs()),
                        Status.UPDATE_ROLLBACK_IN_PROGRESS,
                        "Initiated by parent stack");
            }
        }
    }

    private static List<StackRow> childrenInCleanup(View view, StackRow parent) {
        return view.get(StackState.ACTIVE).keys("", _ -> true).stream()
                .map(key -> Objects.requireNonNull(view.get(StackState.STACKS, key)))
                .filter(each -> parent.id().equals(each.header().parentId())
                        && each.status().phase() == Status.Phase.CLEANUP)
                .toList();
    }
}
