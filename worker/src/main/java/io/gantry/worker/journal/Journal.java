package io.gantry.worker.journal;

import io.gantry.worker.core.AgentState;
import java.nio.file.Path;
import java.util.random.RandomGenerator;

/** Persists a worker's identity and tasks across restarts. Not thread-safe. */
public interface Journal extends AutoCloseable {

    /**
     * Opens the journal in {@code directory}, or begins one there.
     *
     * @throws JournalException if it belongs to another cluster or another worker has it open
     */
    static Journal open(Path directory, String cluster, RandomGenerator random) {
        return FileJournal.open(directory, cluster, random);
    }

    Identity identity();

    /**
     * Remembers {@code newIdentity} before it returns.
     *
     * @throws JournalException if it cannot
     */
    void save(Identity newIdentity);

    /** The tasks as they were saved last. */
    AgentState state();

    /**
     * Remembers what is new in {@code state} before it returns.
     *
     * @throws JournalException if it cannot, in which case it remembers nothing of it
     */
    void save(AgentState state);

    @Override
    void close();
}
