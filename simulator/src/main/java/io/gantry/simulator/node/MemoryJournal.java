package io.gantry.simulator.node;

import io.gantry.worker.core.AgentState;
import io.gantry.worker.journal.Identity;
import io.gantry.worker.journal.Journal;
import io.gantry.worker.journal.JournalException;
import java.io.IOException;

/** A worker's journal that outlives its process, as files do. Writes fail while the disk is full. */
final class MemoryJournal implements Journal {
    private Identity identity;
    private AgentState state = AgentState.EMPTY;
    private boolean full;

    MemoryJournal(String agent, String cluster) {
        identity = new Identity(agent, cluster, null);
    }

    void full(boolean now) {
        full = now;
    }

    private void check() {
        if (full) {
            throw new JournalException("the disk is full", new IOException("No space left on device"));
        }
    }

    @Override
    public Identity identity() {
        return identity;
    }

    @Override
    public void save(Identity newIdentity) {
        check();
        identity = newIdentity;
    }

    @Override
    public AgentState state() {
        return state;
    }

    @Override
    public void save(AgentState newState) {
        check();
        state = newState;
    }

    @Override
    public void close() {}
}
