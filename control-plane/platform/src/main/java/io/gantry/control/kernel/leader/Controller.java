package io.gantry.control.kernel.leader;

import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Changes;
import io.gantry.control.kernel.state.State;
import org.jspecify.annotations.Nullable;

/**
 * Proposes commands that move the state towards what is desired. It runs only on the leader, and apply validates its
 * proposals, so two leaders do no harm.
 */
public interface Controller {
    /** Starts a term. Called on the leader's timers. */
    void start();

    /** Ends a term. Called on the leader's timers. */
    void stop();

    /** Notes an applied entry. Called on the apply thread of every node, so it must not block. */
    default void changed(State state, Changes changes) {}

    /** Notes that a snapshot replaced the state. Called on any thread. */
    default void resync() {}

    /**
     * The same controller for an account and region other than home; null if this one covers the whole installation.
     */
    default @Nullable Controller in(AccountRegion region) {
        return null;
    }
}
