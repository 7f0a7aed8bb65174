package io.gantry.control.kernel.leader;

import io.gantry.common.time.Timers;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.log.LogClock;
import io.gantry.control.kernel.state.Command.RewindTime;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.State;
import java.time.Duration;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sets the log's time back when it stays far ahead of the time that the nodes agree on. */
public final class LogTimeKeeper {
    private static final Logger log = LoggerFactory.getLogger(LogTimeKeeper.class);

    static final Duration PERIOD = Duration.ofSeconds(1);

    /** Gives NTP the time to correct machines that have started with old clocks. */
    private static final int CHECKS_BEFORE_REWIND = 30;

    private final CommandLog commands;
    private final LogClock clock;
    private final Timers timers;
    private int checksAhead;
    private boolean inFlight;

    public LogTimeKeeper(CommandLog commands, LogClock clock, Timers timers) {
        this.commands = commands;
        this.clock = clock;
        this.timers = timers;
    }

    void check(State state) {
        if (inFlight) {
            return;
        }
        boolean ahead = clock.isFarAhead() && clock.node().isSettled() && FeatureLevel.V5.isIn(state.level());
        checksAhead = ahead ? checksAhead + 1 : 0;
        // One period early, so that no entry with the old time is appended after the command.
        clock.setRewinding(checksAhead >= CHECKS_BEFORE_REWIND);
        if (checksAhead > CHECKS_BEFORE_REWIND) {
            log.atWarn()
                    .addKeyValue("from", Instant.ofEpochMilli(state.nowMillis()))
                    .addKeyValue("to", clock.now())
                    .log("the log's time is ahead of the nodes' clocks, and is set back");
            inFlight = true;
            var _ = commands.submit(new RewindTime()).whenComplete((_, _) -> timers.run(() -> inFlight = false));
        }
    }

    /** At the end of a term. */
    void stop() {
        checksAhead = 0;
        clock.setRewinding(false);
    }
}
