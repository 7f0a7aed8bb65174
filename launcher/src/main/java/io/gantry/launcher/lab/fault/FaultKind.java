package io.gantry.launcher.lab.fault;

import io.gantry.launcher.lab.file.Fields;
import java.util.Map;

/** A kind of fault in an experiment file. {@code FaultKinds} lists them all. */
public interface FaultKind {
    /** The value of the key {@code kind}. */
    String name();

    /**
     * Reads the keys of this kind, without side effects. The caller reads {@code kind}, {@code at} and
     * {@code duration}, and rejects the keys that nobody read.
     */
    Fault parse(Fields fields);

    /** False for a fault that happens in an instant, and so takes no {@code duration}. */
    default boolean hasDuration() {
        return true;
    }

    /**
     * Undoes one journal entry of {@link Fault#start}. It may run in another process, more than once, and for a change
     * that was journaled but never made.
     */
    void heal(Environment environment, Map<String, String> entry);
}
