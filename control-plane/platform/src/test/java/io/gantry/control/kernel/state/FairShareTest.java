package io.gantry.control.kernel.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FairShareTest {
    private final FairShare share = new FairShare(100, Set.of("a", "b"));

    @Test
    void oneAccountMayTakeEverything() {
        assertThat(new FairShare(100, Set.of("a")).room("a", Map.of("a", 1L))).isEqualTo(99);
    }

    @Test
    void onlyTheUnusedPartOfAReserveIsWithheld() {
        assertThat(share.room("a", Map.of())).isEqualTo(75);
        assertThat(share.room("a", Map.of("b", 10L))).isEqualTo(75);
        assertThat(share.room("a", Map.of("b", 40L))).isEqualTo(60);
        assertThat(share.room("b", Map.of("a", 75L))).isEqualTo(25);
    }

    @Test
    void aNewAccountGetsWhatAnOlderOneHasLeft() {
        assertThat(share.room("b", Map.of("a", 98L))).isEqualTo(2);
        assertThat(share.room("a", Map.of("a", 98L))).isNegative();
    }

    @Test
    void anonymousCallersTakeNoReserve() {
        assertThat(share.room(FairShare.NO_ACCOUNT, Map.of())).isEqualTo(50);
        assertThat(share.room("a", Map.of(FairShare.NO_ACCOUNT, 50L))).isEqualTo(25);
    }

    @Test
    void accountsThatEachTakeAllTheyCanAreAllServedAndWasteNothing() {
        Set<String> accounts = Set.of("a", "b", "c", "d", "e");
        for (int capacity = 10; capacity < 200; capacity++) {
            var held = new HashMap<String, Long>();
            for (String account : accounts) {
                held.put(account, new FairShare(capacity, accounts).room(account, held));
            }
            assertThat(Collections.min(held.values())).isGreaterThanOrEqualTo(capacity / 10);
            assertThat(held.values().stream().mapToLong(Long::longValue).sum()).isEqualTo(capacity);
        }
    }
}
