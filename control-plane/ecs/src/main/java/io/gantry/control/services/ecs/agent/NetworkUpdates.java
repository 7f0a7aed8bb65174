package io.gantry.control.services.ecs.agent;

import io.gantry.common.acs.AcsMessage.GantryNetworkMessage;
import io.gantry.common.acs.AcsMessage.GantryNetworkPatchMessage;
import io.gantry.common.dns.Zone;
import io.gantry.common.model.HostPortAccess;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.patch.MergePatch;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Sends a worker the changes of its desired networks, as patches. */
final class NetworkUpdates {
    /** A state with so many more rows than the worker has is one of the {@link LargeTransfers}. */
    private static final int MAX_PROMPT_ROWS = 500;

    private final NetworkRenderer renderer;
    private final Outbound agent;
    private @Nullable GantryNetworkMessage sent;
    /** The buckets that the worker has for the next whole state; null until it has said that. */
    private @Nullable Set<Long> held;

    private long digest;
    private long number;
    private long resetNumber;
    private boolean lacksKeys;
    private boolean digestDue;

    NetworkUpdates(NetworkRenderer renderer, Outbound agent) {
        this.renderer = renderer;
        this.agent = agent;
    }

    /**
     * Brings a worker with awsvpc or a filter for host ports up to date.
     *
     * @return false, with nothing sent, if that takes a large transfer and none is allowed
     */
    boolean send(State root, WorkerStates states, Worker row, boolean allowLarge) {
        if (!row.attributes().containsKey(VpcNetwork.MODE_ATTRIBUTE)
                && !row.attributes().containsKey(HostPortAccess.MODE_ATTRIBUTE)) {
            return true;
        }
        NetworkRenderer.Rendered rendered = renderer.render(root, states, row);
        GantryNetworkMessage desired = rendered.message();
        lacksKeys = rendered.lacksKeys();
        if (!allowLarge && rows(desired) - (sent == null ? 0 : rows(sent)) > MAX_PROMPT_ROWS) {
            return false;
        }
        sendPatch(
                sent == null && held != null ? renderer.resume(held, desired) : renderer.patch(sent, desired),
                root.sequence());
        held = Set.of();
        sent = desired;
        return true;
    }

    /** Whether a large state would be sent before the worker has said which parts of it it has. */
    boolean awaitsOffer() {
        return held == null;
    }

    /** Takes the buckets that the worker has, unless it has named them or got a state. */
    void offered(List<Long> buckets) {
        if (held == null) {
            held = Set.copyOf(buckets);
        }
    }

    private void sendPatch(MergePatch patch, long sequence) {
        List<String> pieces = patch.pieces().isEmpty() && digestDue ? List.of("{}") : patch.pieces();
        digestDue = false;
        if (sent == null) {
            digest = 0;
            resetNumber = number + 1;
        }
        digest += patch.digestChange();
        for (int i = 0; i < pieces.size(); i++) {
            number++;
            agent.send(new GantryNetworkPatchMessage(
                    number, number == resetNumber, pieces.get(i), i == pieces.size() - 1 ? digest : null, sequence));
        }
    }

    /** An estimate: a namespace of Service Connect may have all interfaces as servers. */
    private static long rows(GantryNetworkMessage message) {
        long rows = 0;
        for (VpcNetwork vpc : message.vpcs()) {
            rows += vpc.interfaces().size() * (1L + message.serviceConnect().size());
        }
        for (Zone zone : message.dns().zones()) {
            rows += zone.records().size();
        }
        return rows;
    }

    /** Makes the next call send the whole state, unless one was sent after the message that the worker rejected. */
    void reset(long rejectedNumber) {
        if (rejectedNumber >= resetNumber) {
            sent = null;
        }
    }

    /** Makes the next call send the digest even if nothing has changed. */
    void confirmDigest() {
        digestDue = true;
    }

    /** Whether certificates wait for an encryption key, whose arrival changes no state. */
    boolean lacksKeys() {
        return lacksKeys;
    }
}
