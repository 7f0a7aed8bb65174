package io.gantry.simulator.engine;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The files that the scripts and an engine keep on a volume. Each change is durable at once. */
public final class DataVolume {
    /** The file {@code accepted.SERVER} of each server that has used the data. */
    final Map<String, String> accepted = new HashMap<>();

    /** The file {@code served.SERVER} of a cache. */
    final Map<String, String> servedEpoch = new HashMap<>();

    /** Whether {@code /data/db} exists. */
    boolean hasDirectory;

    /** What that holds; null for nothing. */
    @Nullable Commit head;

    /** A complete base backup that is not installed yet. */
    @Nullable Commit copy;

    boolean standbySignal;
    boolean incomplete;

    /** The server whose container last used it. */
    String server = "";

    String machine = "";

    /** The history that an engine could recover from it; null for none. */
    public @Nullable Commit history() {
        return copy != null ? copy : incomplete ? null : head;
    }

    public String machine() {
        return machine;
    }

    public String server() {
        return server;
    }

    DataVolume snapshot() {
        var other = new DataVolume();
        other.accepted.putAll(accepted);
        other.servedEpoch.putAll(servedEpoch);
        other.hasDirectory = hasDirectory;
        other.head = head;
        other.copy = copy;
        other.standbySignal = standbySignal;
        other.incomplete = incomplete;
        return other;
    }

    void removeDirectory() {
        hasDirectory = false;
        head = null;
        standbySignal = false;
    }
}
