package io.gantry.control.services.ecs.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.dns.RecordSet;
import io.gantry.common.dns.Zone;
import io.gantry.control.services.ecs.agent.ZoneBudget.Use;
import java.util.List;
import org.junit.jupiter.api.Test;

class ZoneBudgetTest {
    private static final long BUDGET = 100_000;

    private static Use zone(String account, String name, String text) {
        return new Use(
                account,
                name,
                ZoneBudget.bytes(new Zone(name, List.of(RecordSet.simple(name, "TXT", 60, List.of(text))))));
    }

    private static Use zone(String account, String name, int kilobytes) {
        return zone(account, name, "x".repeat(1_000 * kilobytes));
    }

    @Test
    void anAccountUsesWhatOthersLeave() {
        assertThat(ZoneBudget.exceeding(List.of(zone("a", "a.", 90), zone("b", "b.", 5)), BUDGET))
                .isEmpty();
    }

    @Test
    void onlyTheAccountAboveItsShareLosesZonesAndOnlyItsLargest() {
        Use largest = zone("a", "large.", 35);
        List<Use> uses = List.of(largest, zone("a", "one.", 20), zone("a", "two.", 20), zone("b", "b.", 45));
        assertThat(ZoneBudget.exceeding(uses, BUDGET)).containsExactly(largest);
    }

    @Test
    void eachCopyAndEachEscapeCounts() {
        Use shared = zone("a", "a.", 40);
        assertThat(ZoneBudget.exceeding(List.of(shared, shared), BUDGET)).isEmpty();
        assertThat(ZoneBudget.exceeding(List.of(shared, shared, shared), BUDGET))
                .containsExactly(shared);
        Use escaped = zone("a", "a.", "\\".repeat(60_000));
        assertThat(ZoneBudget.exceeding(List.of(escaped), BUDGET)).containsExactly(escaped);
    }
}
