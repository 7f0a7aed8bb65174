package io.gantry.control.kernel.log;

import io.gantry.control.kernel.state.State;
import java.util.List;

/**
 * Sees what each single command has made of the state, in the order of the log. After a restart the node applies some
 * entries again, and after another node has sent its state some are left out: {@link State#sequence} tells.
 */
@FunctionalInterface
public interface ApplyListener {

    ApplyListener NOBODY = (_, _) -> {};

    /**
     * An entry has been applied. Called on the thread that applies: it must only note what it is told and return.
     *
     * @param after one state for each command of the entry
     */
    void applied(State before, List<State> after);
}
