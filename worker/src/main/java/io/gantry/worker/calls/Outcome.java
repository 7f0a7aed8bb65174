package io.gantry.worker.calls;

/** The reply to a call. */
record Outcome(String verb, String argument, Body body) {
    static Outcome of(String verb) {
        return new Outcome(verb, "", Body.EMPTY);
    }
}
