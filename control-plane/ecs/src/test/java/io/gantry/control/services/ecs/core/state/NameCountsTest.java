package io.gantry.control.services.ecs.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class NameCountsTest {
    /** Two texts with the same hash. */
    private static final String[] NAMES = {"Aa", "BB", "service:web", "family:job", "", "x"};

    @Test
    void itCountsAsAMapWould() {
        var random = new SplittableRandom(1);
        Map<String, Integer> expected = new HashMap<>();
        NameCounts tally = NameCounts.of(Map.of());
        for (int i = 0; i < 10_000; i++) {
            String name = NAMES[random.nextInt(NAMES.length)];
            int more = random.nextInt(-expected.getOrDefault(name, 0), 4);
            NameCounts before = tally;
            Map<String, Integer> copy = Map.copyOf(tally);
            tally = tally.plus(name, more);
            assertThat(before).isEqualTo(copy);
            expected.merge(name, more, Integer::sum);
            expected.values().remove(0);
            assertThat(tally).isEqualTo(expected).hasSameHashCodeAs(expected);
            assertThat(tally.count(name)).isEqualTo(expected.getOrDefault(name, 0));
            assertThat(tally.get(name)).isEqualTo(expected.get(name));
        }
        assertThat(NameCounts.of(expected)).isEqualTo(tally);
    }
}
