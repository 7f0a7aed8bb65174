package io.gantry.control.kernel.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.VirtualTime;
import io.gantry.control.kernel.log.LogClock;
import io.gantry.control.kernel.log.MemoryLog;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Transitions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogTimeKeeperTest {
    private static final long YEAR = Duration.ofDays(365).toMillis();

    private final VirtualTime time = new VirtualTime();
    private final LogClock leader = new LogClock(time);
    private final LogClock follower = new LogClock(time);

    /** Runs a leader for a minute, and returns how far the log is ahead then. */
    private long leadAfterAMinute(int level, long leadMillis, long otherNodesError) {
        var log = new MemoryLog(
                leader,
                Transitions.apply(State.EMPTY, new Command.RaiseLevel(level), time.nowMillis() + leadMillis)
                        .state());
        var keeper = new LogTimeKeeper(log, leader, time);
        for (int second = 0; second < 60; second++) {
            leader.seen(log.state().nowMillis());
            follower.seen(log.state().nowMillis());
            long own = leader.node().watch();
            leader.node().choose(List.of(own, own + otherNodesError), 2, time.nowMillis());
            keeper.check(log.state());
            time.advance(Duration.ofSeconds(1));
            log.submit(new Command.Tick()).join();
        }
        return log.state().nowMillis() - time.nowMillis();
    }

    @Test
    void setsBackALogThatIsFarAheadAndTheNextLeaderContinuesFromThere() {
        assertThat(leadAfterAMinute(5, YEAR, 0)).isZero();
        assertThat(follower.nowMillis()).isEqualTo(time.nowMillis());
    }

    @Test
    void letsTheClocksCatchUpWithASmallLead() {
        assertThat(leadAfterAMinute(5, 50_000, 0)).isBetween(40_000L, 49_000L);
    }

    @Test
    void waitsForAMajorityThatAgrees() {
        assertThat(leadAfterAMinute(5, YEAR, YEAR)).isGreaterThan(YEAR - 10_000);
    }

    @Test
    void waitsUntilNoNodeRunsThePreviousRelease() {
        assertThat(leadAfterAMinute(4, YEAR, 0)).isGreaterThan(YEAR - 10_000);
    }
}
