package io.gantry.worker.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.VpcNetwork.Rule;
import io.gantry.common.traffic.BalancerConfig;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BalancerFrontsTest {
    @ParameterizedTest
    @CsvSource({
        "6, 10.1.255.7, 80, true",
        "6, 10.1.0.0, 81, true",
        "6, 10.2.0.1, 80, false",
        "6, 10.1.0.1, 82, false",
        "6, 10.1.0.1, 79, false",
        "17, 10.1.0.1, 80, false",
        "17, 192.0.2.9, 53, true",
        "6, 192.0.2.10, 443, false",
        "6, ::1, 80, false"
    })
    void onlyRulesWithAMatchingRangeAdmitAClient(int protocol, String client, int port, boolean allowed) {
        List<Rule> rules = List.of(
                new Rule(6, 80, 81, "10.1.0.0/16", null),
                new Rule(-1, -1, -1, "192.0.2.9/32", null),
                new Rule(-1, -1, -1, null, "sg-1"));
        assertThat(BalancerFronts.allows(rules, protocol, client, port)).isEqualTo(allowed);
    }

    @Test
    void listenersGetDistinctLocalPortsInAnyOrder() {
        Map<Integer, Integer> expected = Map.of(80, 61_080, 4_580, 61_081, 65_535, 63_535);
        assertThat(BalancerFronts.localPorts(listeners(80, 4_580, 65_535))).isEqualTo(expected);
        assertThat(BalancerFronts.localPorts(listeners(65_535, 4_580, 80))).isEqualTo(expected);
    }

    @Test
    void sparePortsAreFreePortsOfTheRangeThatNoListenerUses() {
        Map<Integer, Integer> local = Map.of(80, 61_080, 4_500, 61_000);

        assertThat(BalancerFronts.sparePorts(local, Map.of(), 4_499, port -> port != 61_001)
                        .values())
                .containsExactlyInAnyOrder(65_499, 61_002);
    }

    @Test
    void aSparePortMovesOnlyForANewListenerThatNeedsIt() {
        Map<Integer, Integer> local = Map.of(80, 61_080, 81, 61_081, 443, 61_443);
        Map<Integer, Integer> previous = Map.of(80, 62_000, 81, 61_443, 82, 63_000);

        Map<Integer, Integer> spare = BalancerFronts.sparePorts(local, previous, 1_000, _ -> true);

        assertThat(spare).containsOnlyKeys(80, 81, 443).containsEntry(80, 62_000);
        assertThat(spare.values()).containsExactlyInAnyOrder(62_000, 62_001, 62_002);
    }

    private static BalancerConfig listeners(Integer... ports) {
        return new BalancerConfig(
                "arn",
                BalancerConfig.Type.NETWORK,
                "vpc-1",
                Map.of(),
                Stream.of(ports)
                        .map(port -> new BalancerConfig.Listener(
                                "arn",
                                BalancerConfig.Protocol.TCP,
                                port,
                                null,
                                List.of(),
                                List.of(),
                                Map.of(),
                                List.of()))
                        .toList(),
                List.of());
    }
}
