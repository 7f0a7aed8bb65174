package io.gantry.control.kernel.raft.snapshot;

import io.gantry.common.time.Clock;
import io.gantry.control.kernel.raft.codec.DeduplicationTable;
import io.gantry.control.kernel.state.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes each snapshot that is due on a thread of its own. Ratis asks for one on the thread that applies, after
 * everything that it applies: one such call begins a snapshot, a later one reports it.
 */
public final class SnapshotTaker implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SnapshotTaker.class);

    /** Lets some time pass after a failure, so that a full disk is not tried again at once. */
    private static final long RETRY_NANOS = Duration.ofSeconds(30).toNanos();

    /** What a row takes in a snapshot, as long as there is none to tell. */
    private static final double USUAL_BYTES_OF_A_ROW = 300;

    private final SnapshotStore store;
    private final SnapshotSchedule schedule;
    private final Clock clock;
    private final ExecutorService writer = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("raft-snapshot").factory());
    private volatile long finished = RaftLog.INVALID_LOG_INDEX;
    private volatile long retryNanos;
    private volatile boolean failing;
    private volatile boolean writing;
    private volatile SnapshotStats stats = SnapshotStats.NONE;
    private volatile double bytesOfARow = USUAL_BYTES_OF_A_ROW;
    private long reported = RaftLog.INVALID_LOG_INDEX;

    public SnapshotTaker(SnapshotStore store, Thresholds thresholds, Clock clock) {
        this.store = store;
        this.schedule = new SnapshotSchedule(thresholds, clock.nanoTime());
        this.clock = clock;
    }

    /** Index of the latest snapshot that is on the disk, or -1. */
    public long finished() {
        return finished;
    }

    public SnapshotStats stats() {
        return stats;
    }

    /**
     * There is one already. Called while nothing is applied.
     *
     * @param state what is in it
     * @param bytes applied by this process so far
     */
    public void restored(long index, State state, Path file, long bytes) throws IOException {
        finished = Math.max(finished, index);
        reported = finished;
        schedule.begun(bytes, clock.nanoTime());
        stats = stats.taken(index, Files.getLastModifiedTime(file).toMillis(), Files.size(file), 0);
        measure(state);
    }

    private void measure(State state) {
        bytesOfARow = (double) stats.bytes() / Math.max(1, rows(state));
    }

    private static long rows(State state) {
        return state.rows();
    }

    /**
     * Begins a snapshot if one is due and none is being written.
     *
     * @param bytes of entries applied by this process so far
     * @return index of one that was finished since the last call, else -1
     */
    public long take(TermIndex at, State state, DeduplicationTable deliveries, long bytes) {
        if (finished > reported) {
            reported = finished;
            return reported;
        }
        if (!writing && isDue(at.getIndex(), state, bytes)) {
            writing = true;
            schedule.begun(bytes, clock.nanoTime());
            writer.execute(() -> write(at, state, deliveries));
        }
        return RaftLog.INVALID_LOG_INDEX;
    }

    private boolean isDue(long index, State state, long bytes) {
        long entries = index - finished;
        if (entries <= 0) {
            return false;
        }
        if (failing) {
            return clock.nanoTime() - retryNanos >= 0;
        }
        return schedule.isDue(entries, bytes, () -> rows(state) * bytesOfARow, clock.nanoTime());
    }

    private void write(TermIndex at, State state, DeduplicationTable deliveries) {
        long began = clock.nanoTime();
        try {
            Path file = store.save(at, state, deliveries);
            long millis = Duration.ofNanos(clock.nanoTime() - began).toMillis();
            stats = stats.taken(at.getIndex(), clock.nowMillis(), Files.size(file), millis);
            measure(state);
            failing = false;
            finished = Math.max(finished, at.getIndex());
        } catch (IOException | RuntimeException | Error failed) {
            stats = stats.failed();
            retryNanos = clock.nanoTime() + RETRY_NANOS;
            failing = true;
            log.atError().setCause(failed).addKeyValue("index", at.getIndex()).log("snapshot failed, the log grows on");
        } finally {
            writing = false;
        }
    }

    /** Lets the one being written end. */
    @Override
    public void close() {
        writer.shutdown();
    }

    /** The log's growth, or the time, after which a snapshot is due. */
    public record Thresholds(int entries, long bytes, Duration age) {}
}
