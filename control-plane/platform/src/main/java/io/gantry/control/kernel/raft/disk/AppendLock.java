package io.gantry.control.kernel.raft.disk;

import io.gantry.control.kernel.raft.disk.DurabilityGate.Step;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;

/**
 * Makes one step of what are two in Ratis: to find that entries are from the current leader, and to put them into the
 * log. A vote in between goes by a log without them (Raft, section 5.4.1), so that the old leader commits what the new
 * one overwrites.
 */
final class AppendLock {
    /** A candidate that is rejected tries again. */
    private static final Duration VOTE_WAITS = Duration.ofSeconds(1);

    /** Votes share it: one for another node waits in Ratis until this node's own campaign ends. */
    private final ReadWriteLock lock = new ReentrantReadWriteLock();

    /** Refused at once while the log is in use; the leader sends the entries again. */
    <T> T append(Step<T> entries) throws IOException {
        return holding(lock.writeLock(), Duration.ZERO, entries);
    }

    /** Waits for entries that are under way, as a refusal would cost an election. */
    <T> T vote(Step<T> vote) throws IOException {
        return holding(lock.readLock(), VOTE_WAITS, vote);
    }

    private static <T> T holding(Lock lock, Duration patience, Step<T> step) throws IOException {
        try {
            if (!lock.tryLock(patience.toNanos(), TimeUnit.NANOSECONDS)) {
                throw new ServerNotReadyException("the disk is busy with earlier entries or a vote");
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("this node stops");
        }
        try {
            return step.run();
        } finally {
            lock.unlock();
        }
    }
}
