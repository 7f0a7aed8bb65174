package io.gantry.control.kernel.raft.snapshot;

import io.gantry.control.kernel.raft.codec.DeduplicationTable;
import io.gantry.control.kernel.raft.snapshot.SnapshotFile.Header;
import io.gantry.control.kernel.state.State;
import java.io.IOException;
import java.io.OutputStream;
import tools.jackson.core.JacksonException;

/** What a node had applied at one entry of the log, ready to be written to wherever it is kept. */
public final class SnapshotImage {
    private final long term;
    private final long index;
    private final State state;
    private final DeduplicationTable deliveries;

    public SnapshotImage(long term, long index, State state, DeduplicationTable deliveries) {
        this.term = term;
        this.index = index;
        this.state = state;
        this.deliveries = deliveries;
    }

    /** What the nodes of a new installation begin with that goes on from a state. */
    public static SnapshotImage beginningWith(State state) {
        return new SnapshotImage(1, 1, state.asRestored(), DeduplicationTable.NONE);
    }

    /** The state that it holds. */
    public State state() {
        return state;
    }

    /** Term of the last entry that is in it. */
    public long term() {
        return term;
    }

    /** The last entry that is in it. */
    public long index() {
        return index;
    }

    /**
     * Writes the image in the form that {@link Backup} reads, a row at a time.
     *
     * @param savedAtMillis now, since the epoch
     * @throws IOException if {@code out} does not take it
     */
    public void writeTo(OutputStream out, long savedAtMillis) throws IOException {
        // Batches under way belong to this installation and not to one that is made of the image.
        write(out, Header.of(term, index, state, DeduplicationTable.NONE).savedAt(savedAtMillis));
    }

    /** Writes the image as a node keeps it for itself, for {@link ReplicatedState#restore}. */
    public void writeTo(OutputStream out) throws IOException {
        write(out, Header.of(term, index, state, deliveries));
    }

    private void write(OutputStream out, Header header) throws IOException {
        try {
            SnapshotFile.write(out, header, state);
        } catch (JacksonException failed) {
            throw new IOException("cannot write the snapshot", failed);
        }
    }
}
