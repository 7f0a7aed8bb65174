package io.gantry.control.services.acm.controller;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class OrderBudgetTest {
    @Test
    void anAccountGetsThirtyOrdersInThreeHours() {
        var budget = new OrderBudget();
        assertThat(LongStream.range(0, 40).filter(millis -> budget.take("a", millis)))
                .hasSize(30);
        assertThat(budget.take("b", 40)).isTrue();
        assertThat(budget.take("a", 10_799_999)).isFalse();
        assertThat(budget.take("a", 10_800_000)).isTrue();
    }
}
