package io.gantry.simulator.log;

import io.gantry.control.kernel.raft.snapshot.SnapshotImage;
import io.gantry.simulator.time.EventQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * The disk of a Raft member. Writes become durable in order, all pending ones in one flush; after a power loss only a
 * prefix of the pending writes remains.
 */
public final class LogDisk {
    private static final long DEFAULT_DELAY_NANOS = 500_000;

    private final EventQueue eventQueue;
    private final SplittableRandom random;
    private final Records records = new Records();
    private List<Write> waiting = new ArrayList<>();
    private List<Write> underWay = List.of();
    private EventQueue.@Nullable Entry flush;
    private long delayNanos = DEFAULT_DELAY_NANOS;
    private boolean full;
    private long term;
    private @Nullable String vote;
    private @Nullable SnapshotImage image;

    /** A write, and the callback for when it is durable. */
    private record Write(Runnable change, Runnable done) {}

    public LogDisk(EventQueue eventQueue, SplittableRandom random) {
        this.eventQueue = eventQueue;
        this.random = random;
    }

    /** Sets the initial snapshot; must be called before any write. */
    public void begin(SnapshotImage first) {
        term = first.term();
        image = first;
        records.reset(first.index(), first.term());
    }

    /** Sets the average duration of a flush; 0 restores the default. */
    public void delay(long nanos) {
        delayNanos = nanos == 0 ? DEFAULT_DELAY_NANOS : nanos;
    }

    /** Sets whether the disk is full. */
    public void full(boolean now) {
        full = now;
    }

    public boolean isFull() {
        return full;
    }

    long term() {
        return term;
    }

    @Nullable String vote() {
        return vote;
    }

    /** A copy of the log as it would be read after a start. */
    Records records() {
        return new Records(records);
    }

    /** Index of the last entry that is durable. */
    long lastIndex() {
        return records.lastIndex();
    }

    /** Whether an entry is durable, on its own or in a snapshot. */
    boolean has(LogRecord entry) {
        return entry.index() <= records.baseIndex() || records.termAt(entry.index()) == entry.term();
    }

    @Nullable SnapshotImage image() {
        return image;
    }

    void writeVote(long newTerm, @Nullable String newVote, Runnable done) {
        write(
                () -> {
                    term = newTerm;
                    vote = newVote;
                },
                done);
    }

    void append(List<LogRecord> entries, Runnable done) {
        write(() -> entries.forEach(records::put), done);
    }

    /** Keeps a snapshot, and the log only after {@code keepFrom}. */
    void writeImage(SnapshotImage newImage, long keepFrom) {
        write(
                () -> {
                    image = newImage;
                    records.forget(keepFrom);
                },
                () -> {});
    }

    /** Stores a snapshot received from the leader, and discards the log. */
    void replace(SnapshotImage newImage, Runnable done) {
        write(
                () -> {
                    image = newImage;
                    records.reset(newImage.index(), newImage.term());
                },
                done);
    }

    /** Calls {@code done} when everything written so far is durable. */
    void whenDurable(Runnable done) {
        if (waiting.isEmpty() && underWay.isEmpty()) {
            done.run();
        } else {
            write(() -> {}, done);
        }
    }

    private void write(Runnable change, Runnable done) {
        waiting.add(new Write(change, done));
        if (flush == null) {
            begin();
        }
    }

    private void begin() {
        underWay = waiting;
        waiting = new ArrayList<>();
        flush = eventQueue.after(delayNanos / 2 + random.nextLong(delayNanos + 1), this::end);
    }

    private void end() {
        List<Write> durable = underWay;
        underWay = List.of();
        flush = null;
        durable.forEach(write -> write.change().run());
        if (!waiting.isEmpty()) {
            begin();
        }
        durable.forEach(write -> write.done().run());
    }

    /**
     * Handles the death of the writing program.
     *
     * @param power whether the machine lost power too, which loses a random suffix of the pending writes
     */
    public void crash(boolean power) {
        if (flush != null) {
            flush.cancel();
            flush = null;
        }
        List<Write> open = new ArrayList<>(underWay);
        open.addAll(waiting);
        underWay = List.of();
        waiting = new ArrayList<>();
        int kept = power ? random.nextInt(open.size() + 1) : open.size();
        open.subList(0, kept).forEach(write -> write.change().run());
    }
}
