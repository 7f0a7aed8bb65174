package io.gantry.common.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ClockSkewTest {
    @Test
    void aWrongClockIsNamedWithItsDirection() {
        Finding ahead = ClockSkew.check(130_000, 100_000, 130_200, "its node").getFirst();
        assertThat(ahead.message()).startsWith("the clock is 30 s ahead of that of its node");
        assertThat(ahead.severity()).isEqualTo(Finding.Severity.WARNING);
        Finding behind = ClockSkew.check(0, 280_000, 100, "its node").getFirst();
        assertThat(behind.message()).startsWith("the clock is 280 s behind");
        assertThat(behind.severity()).isEqualTo(Finding.Severity.ERROR);
    }

    @Test
    void aSlowAnswerIsNoSkew() {
        assertThat(ClockSkew.check(0, 100, 90_000, "its node")).isEmpty();
        assertThat(ClockSkew.check(0, 89_900, 90_000, "its node")).isEmpty();
    }

    @Test
    void aNodeIsComparedWithTheInstallationsTime() {
        assertThat(ClockSkew.ofNode(0, 60_100, 100).getFirst().message()).contains("60 s ahead", "does not use it");
        assertThat(ClockSkew.ofNode(0, 50, 100)).isEmpty();
    }
}
