package io.gantry.common.acs;

import io.gantry.common.acs.AcsMessage.GantryNetworkMessage;
import io.gantry.common.acs.AcsMessage.GantryNetworkPatchMessage;
import io.gantry.common.acs.AcsMessage.GantryNetworkResetRequest;
import io.gantry.common.patch.Digest;
import io.gantry.common.patch.MergePatch;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Assembles a worker's desired networks from the patches of one session. After a gap, a malformed piece or a wrong
 * digest it keeps the last state and asks for a whole one.
 */
public final class NetworkPatchReceiver {
    private final Consumer<GantryNetworkMessage> states;
    private final Consumer<GantryNetworkResetRequest> requests;
    private long number;
    private long digest;

    /** The last complete state; null while a whole one arrives. */
    private @Nullable GantryNetworkMessage complete;

    /** The state with all pieces so far; null while only a whole one can follow. */
    private @Nullable GantryNetworkMessage partial;

    /** False if the digest of a whole state was wrong, which means that the node knows more members. */
    private boolean comparable;

    public NetworkPatchReceiver(Consumer<GantryNetworkMessage> states, Consumer<GantryNetworkResetRequest> requests) {
        this.states = states;
        this.requests = requests;
    }

    public void received(GantryNetworkPatchMessage message) {
        if (message.number() <= number) {
            return;
        }
        if (message.reset()) {
            complete = null;
            partial = null;
        }
        boolean follows = message.reset() || (partial != null && message.number() == number + 1);
        GantryNetworkMessage next = follows ? apply(message.piece()) : null;
        Long expected = message.digest();
        if (next == null || (expected != null && !validate(next, expected))) {
            partial = null;
            requests.accept(new GantryNetworkResetRequest(message.number()));
            return;
        }
        number = message.number();
        partial = next;
        if (expected != null) {
            complete = next;
            digest = expected;
            states.accept(next.withSequence(message.sequence()));
        }
    }

    private @Nullable GantryNetworkMessage apply(String piece) {
        try {
            return MergePatch.apply(partial, piece, GantryNetworkMessage.class);
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }

    private boolean validate(GantryNetworkMessage next, long expected) {
        if (complete == null) {
            comparable = Digest.of(next) == expected;
            return true;
        }
        return !comparable || digest + MergePatch.between(complete, next).digestChange() == expected;
    }
}
