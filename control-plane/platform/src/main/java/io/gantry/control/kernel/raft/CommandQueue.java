package io.gantry.control.kernel.raft;

import io.gantry.control.kernel.log.CommandLog.Committed;
import io.gantry.control.kernel.log.LogUnavailable;
import io.gantry.control.kernel.raft.RaftConfig.Limits;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/** Commands that wait to be taken to the leader, bounded by number and bytes. */
final class CommandQueue {
    /** How long a batch grows while commands keep arriving or another batch is in flight. */
    private static final long MAX_LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final long LINGER_STEP_NANOS = TimeUnit.MICROSECONDS.toNanos(500);

    /** Fewer commands are not worth a delay. */
    private static final int MIN_LINGER_COMMANDS = 4;

    private final ReentrantLock collecting = new ReentrantLock();
    private volatile List<Submitted> previous = List.of();
    private final Limits limits;
    private final BlockingQueue<Submitted> waiting;
    private final AtomicLong bytes = new AtomicLong();

    CommandQueue(Limits limits) {
        this.limits = limits;
        this.waiting = new LinkedBlockingQueue<>(limits.queuedCommands());
    }

    /** A command and whoever waits for it. */
    static final class Submitted {
        private final byte[] encoded;
        private final long deadlineNanos;
        private final CompletableFuture<Committed> done = new CompletableFuture<>();

        /**
         * A command that has just been submitted.
         *
         * @param deadlineNanos when to give up, on the monotonic clock
         */
        Submitted(byte[] encoded, long deadlineNanos) {
            this.encoded = encoded;
            this.deadlineNanos = deadlineNanos;
        }

        byte[] encoded() {
            return encoded;
        }

        long deadlineNanos() {
            return deadlineNanos;
        }

        CompletableFuture<Committed> done() {
            return done;
        }
    }

    /** Adds a command; one that finds no room fails at once. */
    void add(Submitted command) {
        int length = command.encoded().length;
        long total = bytes.addAndGet(length);
        if (total > limits.queuedBytes() || !waiting.offer(command)) {
            bytes.addAndGet(-length);
            command.done()
                    .completeExceptionally(new LogUnavailable("too many commands wait for the log: %d of %d bytes"
                            .formatted(waiting.size(), total - length)));
        }
    }

    /** At least one command and at most a batch. */
    List<Submitted> take() throws InterruptedException {
        collecting.lockInterruptibly();
        try {
            Submitted first = waiting.take();
            linger();
            previous = batchFrom(first);
            return previous;
        } finally {
            collecting.unlock();
        }
    }

    /** An entry costs as much CPU time as ten commands, so under load fewer entries are faster. */
    private void linger() {
        long end = System.nanoTime() + MAX_LINGER_NANOS;
        int seen = -1;
        while (System.nanoTime() - end < 0) {
            int queued = waiting.size();
            boolean busy = previous.size() + queued >= MIN_LINGER_COMMANDS;
            boolean inFlight = !previous.isEmpty() && !previous.getLast().done().isDone();
            if (!busy || isFull(queued + 1, bytes.get()) || (queued == seen && !inFlight)) {
                return;
            }
            seen = queued;
            LockSupport.parkNanos(LINGER_STEP_NANOS);
        }
    }

    private List<Submitted> batchFrom(Submitted first) {
        var batch = new ArrayList<Submitted>();
        long length = 0;
        for (Submitted next = first; next != null; next = isFull(batch.size(), length) ? null : waiting.poll()) {
            batch.add(next);
            length += next.encoded().length;
        }
        bytes.addAndGet(-length);
        return batch;
    }

    private boolean isFull(int commands, long length) {
        return length >= limits.batchBytes() || commands >= limits.batchCommands();
    }

    /** Fails whatever waits. */
    void drain(LogUnavailable reason) {
        for (Submitted next = waiting.poll(); next != null; next = waiting.poll()) {
            bytes.addAndGet(-next.encoded().length);
            next.done().completeExceptionally(reason);
        }
    }

    int size() {
        return waiting.size();
    }

    long bytes() {
        return bytes.get();
    }
}
