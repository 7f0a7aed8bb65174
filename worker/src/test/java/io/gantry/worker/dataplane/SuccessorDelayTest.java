package io.gantry.worker.dataplane;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SuccessorDelayTest {
    @ParameterizedTest
    @CsvSource({"101, 102", "190, 280", "3700, 3820"})
    void theDelayIsTheTimeToConnectUpToTwoMinutes(long connectedAt, long overAt) {
        var delay = new SuccessorDelay(SECONDS.toNanos(100));
        assertThat(delay.isOver(false, false, SECONDS.toNanos(100))).isFalse();
        assertThat(delay.isOver(true, false, SECONDS.toNanos(connectedAt))).isFalse();
        assertThat(delay.isOver(true, false, SECONDS.toNanos(overAt) - 1)).isFalse();
        assertThat(delay.isOver(false, false, SECONDS.toNanos(overAt))).isFalse();
        assertThat(delay.isOver(true, false, SECONDS.toNanos(overAt))).isTrue();
    }

    @Test
    void aNeededSuccessorWaitsOnlyForTheConnection() {
        var delay = new SuccessorDelay(0);
        assertThat(delay.isOver(false, true, SECONDS.toNanos(90))).isFalse();
        assertThat(delay.isOver(true, true, SECONDS.toNanos(90))).isTrue();
    }
}
