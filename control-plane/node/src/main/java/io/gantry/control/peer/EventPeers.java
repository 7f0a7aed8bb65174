package io.gantry.control.peer;

import io.gantry.control.admin.Peer;
import io.gantry.control.admin.PeerClient;
import io.gantry.control.events.Neighbours;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Asks the other members for events that this node has missed. */
public final class EventPeers implements Neighbours {
    public static final String CALL = "event-copies";

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final PeerCalls calls;

    public EventPeers(PeerCalls calls) {
        this.calls = calls;
    }

    @Override
    public List<Neighbour> of(ClusterState state) {
        return state.realm() == null
                ? List.of()
                : calls.others().stream().map(this::neighbour).toList();
    }

    private Neighbour neighbour(Peer peer) {
        return (after, until) -> {
            var range = Map.of("after", after, "until", until);
            return PeerClient.await(calls.post(peer, CALL, range, TIMEOUT, BodyHandlers.ofInputStream()), TIMEOUT);
        };
    }
}
