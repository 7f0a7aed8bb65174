package io.gantry.control.kernel.state;

/** Computes the next state, as {@link Transitions#apply} does. */
@FunctionalInterface
public interface Transition {
    /**
     * Applies a command.
     *
     * @param proposedAtMillis the clock of the leader that appended the entry
     */
    Outcome apply(State before, Command command, long proposedAtMillis);
}
