package io.gantry.simulator.history;

import org.jspecify.annotations.Nullable;

/**
 * The sequential specification of a system, as its clients see it.
 *
 * @param <S> its state; compared by equals
 * @param <A> its action type
 * @param <R> its answer type
 */
public interface Model<S, A, R> {

    S initial();

    /** Whether the action only reads the state. */
    boolean isRead(A action);

    /** The state after the action; null if this answer to it is impossible in {@code state}. */
    @Nullable S after(S state, A action, R answer);

    /**
     * The state after an action of unknown outcome, applied to explain an otherwise impossible answer; null if it does
     * not lead towards that answer. Unknown actions that explain nothing are treated as never applied, which keeps the
     * search small.
     */
    @Nullable S explained(S state, A unknown, A action, R answer);
}
