package io.gantry.simulator.server;

import io.gantry.control.kernel.state.State;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** A database, cache or queue, as its user sees it through the API. */
sealed interface UserServer permits UserDatabase, UserCache, UserQueue {
    /**
     * What the API says.
     *
     * @param message empty if there is none
     */
    record Status(boolean available, String message) {}

    String name();

    /** The id of its server in a state; null if it has none. */
    @Nullable String serverId(State state);

    /** Creates it unless it exists, which it may no longer after a restore. */
    void ensureExists();

    Status status();

    /** Makes a random change that a user would make. */
    default void change(SplittableRandom random) {}

    /** Whether a client's calls reach its engine through a node and the worker's process. */
    default boolean isCalledThroughWorker() {
        return false;
    }
}
