package io.gantry.control.kernel.log;

import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Transitions;

/** The states that tests begin with. {@link State#EMPTY} has the rules of the first release. */
public final class TestStates {
    private TestStates() {}

    /** An empty state at this release's feature level, as a new installation has before it is founded. */
    public static State current() {
        return at(FeatureLevel.LATEST);
    }

    /** An empty state at an earlier level, for tests about replay and upgrades. */
    public static State at(FeatureLevel level) {
        return Transitions.apply(State.EMPTY, new Command.RaiseLevel(level.number()), 0)
                .state();
    }
}
