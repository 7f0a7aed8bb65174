package io.gantry.launcher.client;

import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.Patience;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Sends operator calls to the current leader. */
final class LeaderClient {
    /** The leader may wait for the new node, for slow members and for a leadership transfer. */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);

    /** Leaves time to call the successor of a leader that hangs. */
    private static final Duration RETRY_PERIOD = CALL_TIMEOUT.plusSeconds(15);

    private static final Duration RETRY_DELAY = Duration.ofMillis(300);

    private final Remote remote;

    LeaderClient(Remote remote) {
        this.remote = remote;
    }

    record Reply(Leader leader, JsonNode body) {}

    /** A leader and a client that calls no other node. */
    record Leader(String id, ApiClient api) {}

    /**
     * Looks up the leader before each attempt.
     *
     * @throws ApiClient.RefusedException only if no attempt can have taken effect
     */
    Reply call(String name, JsonNode request) {
        Leader leader = leader();
        long deadline = System.nanoTime() + RETRY_PERIOD.toNanos();
        boolean uncertain = false;
        try {
            while (true) {
                RuntimeException failure;
                try {
                    return new Reply(leader, leader.api().operateOnce(name, request, CALL_TIMEOUT));
                } catch (ApiClient.RefusedException refused) {
                    if (!isDeposed(leader)) {
                        throw refused;
                    }
                    failure = refused;
                } catch (Failure unavailable) {
                    uncertain = true;
                    failure = unavailable;
                }
                if (System.nanoTime() - deadline > 0) {
                    throw failure;
                }
                Patience.rest(RETRY_DELAY.toMillis());
                leader = leader();
            }
        } catch (ApiClient.RefusedException | Failure failure) {
            throw uncertain ? unknownOutcome(failure) : failure;
        }
    }

    private boolean isDeposed(Leader leader) {
        try {
            return !leader().id().equals(leader.id());
        } catch (Failure noLeader) {
            return false;
        }
    }

    static Failure unknownOutcome(Exception cause) {
        return new Failure(
                "The leader did not confirm the request, but it may have taken effect; look at"
                        + " \"gantry members list\". The last error: "
                        + cause.getMessage(),
                cause);
    }

    /** Waits for an election to end. */
    Leader leader() {
        Leader found = Patience.await(Duration.ofSeconds(15), this::findLeader);
        if (found == null) {
            throw new Failure("The control plane has no leader: is a majority of its nodes up?");
        }
        return found;
    }

    private @Nullable Leader findLeader() {
        JsonNode list = remote.api().operate("members", JsonMapper.shared().createObjectNode());
        String id = list.path("leader").asString("");
        String address = address(list, id);
        return address == null
                ? null
                : new Leader(
                        id,
                        new ApiClient(
                                remote.http(),
                                List.of(remote.member(list, address)),
                                remote.credentials(),
                                remote.region()));
    }

    private static @Nullable String address(JsonNode list, String id) {
        for (JsonNode node : list.path("nodes")) {
            if (node.path("id").asString("").equals(id)) {
                return node.path("address").asString("");
            }
        }
        return null;
    }
}
