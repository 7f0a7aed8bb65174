package io.gantry.control.services.ecs.agent;

import io.gantry.common.acs.AcsMessage;

/** An agent's socket, as the session sees it. */
public interface Outbound {

    void send(AcsMessage message);

    /** Whether the socket's write queue has room; if not, the session reconciles again when it drains. */
    boolean writable();

    /** How much of what was sent has not left the node yet. */
    default long queuedBytes() {
        return 0;
    }

    /** Drops the connection; the agent comes back by itself. */
    void close(String reason);
}
