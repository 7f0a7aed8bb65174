package io.gantry.control.services.ecs.core.state;

import io.gantry.control.kernel.state.Rewind;
import io.gantry.control.services.ecs.core.state.Worker.AgentVersion;
import org.jspecify.annotations.Nullable;

/**
 * The connection of a worker's agent.
 *
 * @param session number of its latest connect: whatever carries another one is stale; 0 before the first
 * @param node the control-plane node that holds the connection, null while disconnected
 * @param connectedAtMillis since when it has been connected, or was before it was disconnected; an agent that connects
 *     anew while it counts as connected has been so all the time
 * @param disconnectedAtMillis when it was disconnected last; 0 for never
 * @param silentMillis how long nothing had been heard of it when it was disconnected last
 * @param lostAtMillis when it was declared lost; 0 unless it is
 */
public record WorkerLink(
        long session,
        @Nullable String node,
        @Nullable AgentVersion agent,
        long connectedAtMillis,
        long disconnectedAtMillis,
        long silentMillis,
        long lostAtMillis) {
    static final WorkerLink NEVER = new WorkerLink(0, null, null, 0, 0, 0, 0);

    WorkerLink begun(long number, String holder, AgentVersion version, long nowMillis) {
        long since = node == null ? nowMillis : connectedAtMillis;
        return new WorkerLink(number, holder, version, since, disconnectedAtMillis, 0, 0);
    }

    WorkerLink ended(long nowMillis, long silent) {
        return node == null ? this : new WorkerLink(session, null, agent, connectedAtMillis, nowMillis, silent, 0);
    }

    WorkerLink rewound(Rewind rewind) {
        return new WorkerLink(
                session,
                node,
                agent,
                rewind.shift(connectedAtMillis),
                rewind.shift(disconnectedAtMillis),
                silentMillis,
                rewind.shift(lostAtMillis));
    }

    WorkerLink lost(long nowMillis) {
        return new WorkerLink(session, node, agent, connectedAtMillis, disconnectedAtMillis, silentMillis, nowMillis);
    }
}
