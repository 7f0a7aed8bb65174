package io.gantry.common.doctor;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/** Confirms what several rounds in a row have observed. Not thread-safe. */
public final class Streaks<T> {
    private final int required;
    private Map<T, Integer> lengths = Map.of();

    public Streaks(int required) {
        this.required = required;
    }

    /** Extends the streaks of these values, and ends all others. */
    public void observe(Collection<T> values) {
        var next = new HashMap<T, Integer>();
        values.forEach(value -> next.put(value, Math.min(required, lengths.getOrDefault(value, 0) + 1)));
        lengths = next;
    }

    public boolean isConfirmed(T value) {
        return lengths.getOrDefault(value, 0) == required;
    }
}
