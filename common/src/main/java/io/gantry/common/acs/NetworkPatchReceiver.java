package io.gantry.common.acs;

import io.gantry.common.acs.AcsMessage.GantryNetworkMessage;
import io.gantry.common.acs.AcsMessage.GantryNetworkPatchMessage;
import io.gantry.common.acs.AcsMessage.GantryNetworkResetRequest;
import io.gantry.common.acs.AcsMessage.GantryNetworkResumeRequest;
import io.gantry.common.patch.Buckets;
import io.gantry.common.patch.Digest;
import io.gantry.common.patch.MergePatch;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assembles a worker's desired networks from the patches of one session. After a gap, a malformed piece or a wrong
 * digest it keeps the last state and asks for a whole one.
 */
public final class NetworkPatchReceiver {
    private static final Logger log = LoggerFactory.getLogger(NetworkPatchReceiver.class);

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

    /** Whether the rest of a whole state that cannot be read is still arriving. */
    private boolean skipping;

    /** What the session's first state may refer to. */
    private Buckets held = Buckets.NONE;

    public NetworkPatchReceiver(Consumer<GantryNetworkMessage> states, Consumer<GantryNetworkResetRequest> requests) {
        this.states = states;
        this.requests = requests;
    }

    /** Returns the offer to reuse the networks of an earlier session, for the start of this one. */
    public GantryNetworkResumeRequest resume(GantryNetworkMessage earlier) {
        held = Buckets.of(earlier);
        return new GantryNetworkResumeRequest(held.digests());
    }

    public void received(GantryNetworkPatchMessage message) {
        if (message.number() <= number) {
            return;
        }
        if (message.reset()) {
            complete = null;
            partial = null;
        } else if (skipping) {
            skipping = message.digest() == null;
            return;
        }

        boolean follows = message.reset() || (partial != null && message.number() == number + 1);
        GantryNetworkMessage next = follows ? apply(message.piece()) : null;
        Long expected = message.digest();
        skipping = false;
        if (follows && next == null && complete == null) {
            // The same state would fail again, so only the next change leads to a request.
            log.atError().log("the control plane's networks cannot be read; upgrade this worker");
            partial = null;
            skipping = expected == null;
            return;
        }
        if (next == null || (expected != null && !validate(next, expected))) {
            partial = null;
            requests.accept(new GantryNetworkResetRequest(message.number()));
            return;
        }
        number = message.number();
        partial = next;
        if (expected != null) {
            complete = next;
            held = Buckets.NONE;
            digest = expected;
            states.accept(next.withSequence(message.sequence()));
        }
    }

    private @Nullable GantryNetworkMessage apply(String piece) {
        try {
            return MergePatch.apply(partial, piece, GantryNetworkMessage.class, held);
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }

    private boolean validate(GantryNetworkMessage next, long expected) {
        if (complete == null) {
            comparable = Digest.of(next) == expected;
            if (!comparable) {
                log.atWarn()
                        .log(
                                "the digest of the networks differs, as with a newer node; later digests are not compared");
            }
            return true;
        }
        return !comparable || digest + MergePatch.between(complete, next).digestChange() == expected;
    }
}
