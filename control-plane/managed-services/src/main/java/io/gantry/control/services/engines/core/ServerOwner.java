package io.gantry.control.services.engines.core;

import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import java.util.List;
import java.util.stream.Stream;

/** A service whose resources have servers. Implementations are pure. */
public interface ServerOwner {
    /** Whether it has any rows; takes constant time. */
    boolean isUsed(State state);

    Stream<ServerSpec> specs(State state);

    /** The changes to its own rows that are due, such as a deletion once the server is gone. */
    List<Command> reconcile(State state, long nowMillis);
}
