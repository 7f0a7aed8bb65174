package io.gantry.launcher.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

class StartWaitTest {
    private static long stalledAt(LongUnaryOperator mibAtSecond) {
        var wait = StartWait.BEGUN;
        while (!wait.isStalled()) {
            long second = wait.elapsed().toSeconds() + 1;
            wait = wait.at(Duration.ofSeconds(second), mibAtSecond.applyAsLong(second));
        }
        return wait.elapsed().toSeconds();
    }

    @Test
    void aSlowStartIsAwaitedUntilItStopsGrowing() {
        assertThat(stalledAt(second -> Math.min(second, 1_200) / 10)).isEqualTo(1_291);
    }

    @Test
    void aProcessThatCrashesAgainAndAgainMakesNoProgress() {
        assertThat(stalledAt(second -> second % 10 * 8)).isEqualTo(100);
    }
}
