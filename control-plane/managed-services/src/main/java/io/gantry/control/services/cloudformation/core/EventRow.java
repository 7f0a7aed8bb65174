package io.gantry.control.services.cloudformation.core;

import io.gantry.control.kernel.state.Tx;
import org.jspecify.annotations.Nullable;

/**
 * An event of a stack or of one of its resources.
 *
 * @param number counts from 0 in each stack
 */
public record EventRow(
        String stack,
        long number,
        String logicalId,
        ResourceRow.Report report,
        String operationId,
        @Nullable String clientToken) {
    private static final int MAX_PER_STACK = 5000;

    /** Orders a stack's events from the newest. */
    public String key() {
        return key(stack, number);
    }

    private static String key(String stack, long number) {
        return stack + '/' + (Long.MAX_VALUE - number);
    }

    static void add(Tx tx, StackRow stack, String logicalId, ResourceRow.Report report) {
        long number = StackState.rows(tx, StackState.EVENTS, stack.key())
                .findFirst()
                .map(last -> last.number + 1)
                .orElse(0L);
        tx.put(
                StackState.EVENTS,
                new EventRow(
                        stack.key(),
                        number,
                        logicalId,
                        report,
                        stack.operation().id(),
                        stack.operation().clientToken()));
        if (number >= MAX_PER_STACK) {
            tx.remove(StackState.EVENTS, key(stack.key(), number - MAX_PER_STACK));
        }
    }
}
