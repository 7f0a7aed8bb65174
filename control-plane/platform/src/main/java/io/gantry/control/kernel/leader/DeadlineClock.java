package io.gantry.control.kernel.leader;

import io.gantry.common.time.Clock;
import io.gantry.common.time.Timers;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command.Tick;
import io.gantry.control.kernel.state.Deadline;
import io.gantry.control.kernel.state.State;

/** Proposes a tick when the first deadline of the state is due. */
public final class DeadlineClock {
    private final CommandLog commands;
    private final Clock clock;
    private final Timers timers;
    private boolean inFlight;

    public DeadlineClock(CommandLog commands, Clock clock, Timers timers) {
        this.commands = commands;
        this.clock = clock;
        this.timers = timers;
    }

    /** The same for another region or account. */
    DeadlineClock in(AccountRegion namespace) {
        return new DeadlineClock(commands.within(namespace), clock, timers);
    }

    void check(State state) {
        var first = state.get(Deadline.TABLE).first();
        if (inFlight || first == null || first.getKey().atMillis() > clock.nowMillis()) {
            return;
        }
        inFlight = true;
        var _ = commands.submit(new Tick()).whenComplete((_, _) -> timers.run(() -> inFlight = false));
    }
}
