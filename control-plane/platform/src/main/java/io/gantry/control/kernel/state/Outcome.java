package io.gantry.control.kernel.state;

/** The result of applying a command. */
public record Outcome(State state, Reply reply, Changes changes) {}
