package io.gantry.simulator.forecast;

import java.util.ArrayList;
import java.util.List;

/** The result of an incident; its API calls may still be in flight. */
final class Outcome {
    private final List<String> notes = new ArrayList<>();
    private final List<String> errors = new ArrayList<>();
    private final List<Rollout> rollouts = new ArrayList<>();

    /** An outcome with only a note. */
    static Outcome of(String note) {
        var outcome = new Outcome();
        outcome.notes.add(note);
        return outcome;
    }

    /** Records why a step failed. */
    void addError(String error) {
        errors.add(error);
    }

    void begun(Rollout rollout) {
        rollouts.add(rollout);
    }

    List<String> notes() {
        return notes;
    }

    List<String> errors() {
        return errors;
    }

    List<Rollout> rollouts() {
        return rollouts;
    }
}
