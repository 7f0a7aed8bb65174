package io.gantry.worker.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.IpRange;
import io.gantry.common.wire.Fuzzer;
import io.gantry.common.wire.Fuzzing;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class FaultRulesTest {
    @Test
    void aDelayIsANetemLeafThatNftablesSelects() {
        var effect = new Impairment.Effect(0, Duration.ofMillis(200), Duration.ofMillis(30), 0);
        var fault = new Impairment(
                26, List.of(IpRange.parse("10.0.1.7/24")), List.of(), 100, effect, Duration.ofMillis(90_500));

        assertThat(FaultRules.tc(fault).getLast())
                .isEqualTo("qdisc replace dev eth0 parent 1:1a netem limit 10000 delay 200ms 30ms");
        assertThat(FaultRules.nftables(fault))
                .contains("meta priority set 1:1a\n", "ip daddr { 10.0.1.0/24 } goto effect\n", "timeout 90s500ms")
                .doesNotContain("numgen", "jhash", "saddr set");
    }

    @Test
    @Fuzzing
    void noTextButAnAddressReachesAScript() {
        var random = new Random(38);
        List<String> seeds = List.of("10.0.0.1", "192.0.2.0/24", "::1", "2001:db8::/32", "::ffff:1.2.3.4");
        String noise = "0123456789abf:./%;{}\n \"$#,[]-";
        int accepted = 0;
        for (int round = 0; round < Fuzzer.rounds(2_000); round++) {
            var text = new StringBuilder(seeds.get(random.nextInt(seeds.size())));
            for (int edits = random.nextInt(3); edits > 0; edits--) {
                text.insert(random.nextInt(text.length() + 1), noise.charAt(random.nextInt(noise.length())));
            }
            IpRange range;
            try {
                range = IpRange.parse(text.toString());
            } catch (IllegalArgumentException rejected) {
                continue;
            }
            accepted++;
            assertThat(range.toString())
                    .as(text.toString())
                    .matches("((\\d{1,3}\\.){3}\\d{1,3}|([0-9a-f]{1,4}:){7}[0-9a-f]{1,4})/\\d{1,3}");
        }
        assertThat(accepted).isGreaterThan(500);
    }
}
