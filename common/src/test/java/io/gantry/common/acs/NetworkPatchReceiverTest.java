package io.gantry.common.acs;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsMessage.GantryNetworkMessage;
import io.gantry.common.acs.AcsMessage.GantryNetworkPatchMessage;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.patch.Digest;
import io.gantry.common.patch.KeyedList;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NetworkPatchReceiverTest {

    private final List<Integer> applied = new ArrayList<>();
    private final List<Long> requests = new ArrayList<>();
    private final NetworkPatchReceiver receiver = new NetworkPatchReceiver(
            state -> applied.add(state.vpcs().getFirst().vni()), request -> requests.add(request.number()));

    private void receive(long number, boolean reset, int vni, int vniOfDigest) {
        var vpc = new VpcNetwork(null, vniOfDigest, List.of(), List.of(), List.of());
        long digest = Digest.of(new GantryNetworkMessage(KeyedList.of(Map.of("a", vpc)), List.of(), null, null, 0));
        receiver.received(new GantryNetworkPatchMessage(
                number, reset, "{\"vpcs\":{\"a\":{\"vni\":%d}}}".formatted(vni), digest, 0));
    }

    @Test
    void aWrongDigestOrAMalformedPieceIsNotAppliedAndAsksForTheWholeState() {
        receive(1, true, 1, 1);
        receive(2, false, 2, 2);
        receive(3, false, 3, 9);
        receive(4, false, 4, 4);
        receive(5, true, 5, 5);
        receiver.received(new GantryNetworkPatchMessage(6, false, "{", 0L, 0));
        assertThat(applied).containsExactly(1, 2, 5);
        assertThat(requests).containsExactly(3L, 4L, 6L);
    }

    @Test
    void aNodeThatKnowsMoreMembersIsFollowedWithoutDigests() {
        receive(1, true, 1, 8);
        receive(2, false, 2, 9);
        assertThat(applied).containsExactly(1, 2);
        assertThat(requests).isEmpty();
    }

    @Test
    void aWholeStateThatCannotBeReadIsRequestedAgainOnlyAfterAChange() {
        receiver.received(new GantryNetworkPatchMessage(1, true, "{", null, 0));
        receive(2, false, 2, 2);
        assertThat(requests).isEmpty();

        receive(3, false, 3, 3);
        receive(4, true, 4, 4);

        assertThat(requests).containsExactly(3L);
        assertThat(applied).containsExactly(4);
    }
}
