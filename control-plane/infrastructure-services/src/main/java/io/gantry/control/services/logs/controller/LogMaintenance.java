package io.gantry.control.services.logs.controller;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.blob.BlobSweeper;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.logs.core.LogBlobs;
import io.gantry.control.services.logs.core.LogsState;
import java.io.IOException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps stored logs bounded. It blocks on the object store, so it has threads of its own. */
public final class LogMaintenance implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LogMaintenance.class);
    private static final int COMPACT_SECONDS = 5;
    private static final int SWEEP_SECONDS = 30;
    private static final int CLOSE_SECONDS = 2;

    private interface Job {
        void run() throws IOException, InterruptedException;
    }

    private final NodeContext node;
    private final BlobSweeper sweeper;
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(
            2, Thread.ofPlatform().daemon().name("log-maintenance-", 0).factory());

    public LogMaintenance(NodeContext node) {
        this.node = node;
        this.sweeper = new BlobSweeper(node, LogBlobs.IDS, LogMaintenance::blobs);
    }

    /** The blobs that hold the log events of all accounts and regions. */
    public static Stream<String> blobs(State root) {
        return root.everywhere()
                .flatMap(region -> region.get(LogsState.SEGMENTS).values())
                .map(segment -> segment.extent().blob());
    }

    /** Runs {@link #compact} and {@link #sweep} periodically. */
    public void start() {
        schedule(COMPACT_SECONDS, this::compact);
        schedule(SWEEP_SECONDS, this::sweep);
    }

    private void schedule(int seconds, Job job) {
        var _ = threads.scheduleWithFixedDelay(
                () -> {
                    try {
                        job.run();
                    } catch (InterruptedException closing) {
                        Thread.currentThread().interrupt();
                    } catch (IOException | RuntimeException | Error failed) {
                        log.atWarn().setCause(failed).log("log maintenance failed and will be retried");
                    }
                },
                seconds,
                seconds,
                TimeUnit.SECONDS);
    }

    /** On the leader, merges small segments. */
    public void compact() throws IOException, InterruptedException {
        if (node.replica().role().leading()) {
            for (LogCompactor compactor : LogCompactor.all(node)) {
                compactor.compact();
            }
        }
    }

    /** Reconciles this node's blobs with the state; on the leader, also applies retention. */
    public void sweep() throws IOException, InterruptedException {
        sweeper.sweep();
        if (node.replica().role().leading()) {
            for (LogCompactor compactor : LogCompactor.all(node)) {
                compactor.expire();
            }
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        try {
            threads.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
