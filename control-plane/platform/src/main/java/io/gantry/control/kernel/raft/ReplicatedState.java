package io.gantry.control.kernel.raft;

import io.gantry.control.kernel.log.ApplyListener;
import io.gantry.control.kernel.log.Replica.Listener;
import io.gantry.control.kernel.raft.codec.Batch;
import io.gantry.control.kernel.raft.codec.DeduplicationTable;
import io.gantry.control.kernel.raft.codec.LogCodec;
import io.gantry.control.kernel.raft.codec.Release;
import io.gantry.control.kernel.raft.codec.Replies;
import io.gantry.control.kernel.raft.codec.UndecodableException;
import io.gantry.control.kernel.raft.snapshot.SnapshotFile;
import io.gantry.control.kernel.raft.snapshot.SnapshotImage;
import io.gantry.control.kernel.state.Changes;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Outcome;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Transition;
import io.gantry.control.kernel.state.Transitions;
import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A copy of the state, as the entries of the log make it, each batch of commands once. It does not know how entries get
 * here or where they are kept. One thread applies, anybody may read.
 */
public final class ReplicatedState {
    private final Release release;
    private final Transition transition;
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private ApplyListener witness = ApplyListener.NOBODY;
    private DeduplicationTable deliveries = DeduplicationTable.NONE;
    private volatile State state = State.EMPTY;

    /**
     * An empty copy.
     *
     * @param release that must know whatever the state holds
     */
    public ReplicatedState(Release release) {
        this(release, Transitions::apply);
    }

    /** The same, where what a command makes of a state may be known from elsewhere. */
    public ReplicatedState(Release release, Transition transition) {
        this.release = release;
        this.transition = transition;
    }

    /**
     * What became of an entry.
     *
     * @param after one state for each command; none if the batch had been applied before
     * @param replies one for each command; none if its carrier had given the batch up
     */
    public record Applied(State before, List<State> after, Changes changes, List<Reply> replies) {
        public Applied {
            after = List.copyOf(after);
            replies = List.copyOf(replies);
        }
    }

    public State state() {
        return state;
    }

    /** Calls {@code listener} with whatever is applied or restored from now on. */
    public void addListener(Listener listener) {
        listeners.add(listener);
    }

    /** Is told from the first entry on; to be said before anything is applied. */
    public void witness(ApplyListener told) {
        witness = told;
    }

    /** Read only while nothing is applied. */
    DeduplicationTable deliveries() {
        return deliveries;
    }

    /** Applies the next entry. Nobody hears of it before {@link #tell}. */
    public Applied apply(Batch batch, LogCodec.Entry entry) {
        State before = state;
        Replies answered = deliveries.answered(batch);
        if (answered != null) {
            return new Applied(before, List.of(), Changes.NONE, answered.replies());
        }
        State next = before;
        var states = new ArrayList<State>(entry.commands().size());
        var replies = new ArrayList<Reply>(entry.commands().size());
        var changes = new Changes.Builder();
        for (Command command : entry.commands()) {
            Outcome outcome = transition.apply(next, command, entry.proposedAtMillis());
            next = outcome.state();
            states.add(next);
            replies.add(outcome.reply());
            changes.add(outcome.changes());
        }
        checkLevel(next);
        deliveries = deliveries.plus(batch, next.nowMillis(), new Replies(replies));
        state = next;
        return new Applied(before, states, changes.build(), replies);
    }

    /** Whatever comes next may be more than this release understands. */
    private void checkLevel(State next) {
        try {
            release.checkKnows(next.level());
        } catch (IOException unknown) {
            throw new UndecodableException(String.valueOf(unknown.getMessage()), unknown);
        }
    }

    /** Tells listeners and the witness of an entry, once whoever waits for it may go on. */
    public void tell(Applied applied) {
        if (!applied.after().isEmpty()) {
            State after = applied.after().getLast();
            listeners.forEach(listener -> listener.applied(after, applied.changes()));
            listeners.forEach(listener -> listener.appliedEach(applied.before(), applied.after()));
            witness.applied(applied.before(), applied.after());
        }
    }

    /** What has been applied up to an entry. Called only while nothing is applied. */
    public SnapshotImage image(long term, long index) {
        return new SnapshotImage(term, index, state, deliveries);
    }

    /**
     * Goes on from an image that was written. Nobody hears of it before {@link #tellRestored}.
     *
     * @param name for complaints
     * @return index of the last entry that is in it
     * @throws IOException if the image is damaged, or of a newer release
     */
    public long restore(String name, SeekableByteChannel image) throws IOException {
        SnapshotFile.Loaded loaded = SnapshotFile.read(name, image);
        become(loaded.state(), loaded.deliveries());
        return loaded.index();
    }

    /** Takes the place of whatever was there, without a word to anybody. */
    void become(State other, DeduplicationTable delivered) throws IOException {
        release.checkKnows(other.level());
        state = other;
        deliveries = delivered;
    }

    /** Tells listeners that everything may have changed. */
    public void tellRestored() {
        State restored = state;
        listeners.forEach(listener -> listener.restored(restored));
    }
}
