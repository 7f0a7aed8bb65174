package io.gantry.control.kernel.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.VirtualTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LogClockTest {
    private static final long HOUR = Duration.ofHours(1).toMillis();

    private final VirtualTime machine = new VirtualTime();
    private final LogClock clock = new LogClock(machine);

    @Test
    void isTheMachinesTimeWhileTheLogIsNotAhead() {
        assertThat(clock.nowMillis()).isEqualTo(machine.nowMillis());
        clock.seen(machine.nowMillis() - HOUR);
        machine.advance(Duration.ofSeconds(1));
        assertThat(clock.nowMillis()).isEqualTo(machine.nowMillis());
    }

    @Test
    void goesOnFromWhereTheLogIsUntilTheRightTimeHasCaughtUp() {
        long ahead = machine.nowMillis() + HOUR;
        clock.seen(ahead);
        machine.advance(Duration.ofMinutes(10));
        assertThat(clock.nowMillis()).isEqualTo(ahead + Duration.ofMinutes(9).toMillis());
        machine.advance(Duration.ofHours(9));
        assertThat(clock.nowMillis()).isGreaterThan(machine.nowMillis());
        machine.advance(Duration.ofHours(1));
        assertThat(clock.nowMillis()).isEqualTo(machine.nowMillis());
    }

    @Test
    void neverGoesBackWhenItHearsOfItsOwnTimes() {
        clock.seen(machine.nowMillis() + HOUR);
        long latest = clock.nowMillis();
        for (int i = 0; i < 100; i++) {
            machine.advance(Duration.ofMillis(7));
            long now = clock.nowMillis();
            assertThat(now).isGreaterThanOrEqualTo(latest);
            clock.seen(now);
            latest = now;
        }
        assertThat(latest).isGreaterThan(machine.nowMillis() + HOUR - 100);
    }
}
