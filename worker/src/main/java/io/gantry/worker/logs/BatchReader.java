package io.gantry.worker.logs;

import io.gantry.worker.runtime.OutputReader;
import io.gantry.worker.runtime.StreamPeer.Output;
import io.gantry.worker.runtime.WriteCredit;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects a container's output into batches of events, and reconnects after a failed read. */
final class BatchReader implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(BatchReader.class);
    private static final Duration BATCH_INTERVAL = Duration.ofMillis(500);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration MULTILINE_TIMEOUT = Duration.ofMillis(800);
    private static final Duration RECONNECT_DELAY = Duration.ofMillis(500);

    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration MAX_SEEK_TIME = Duration.ofMinutes(2);

    private final Source source;
    private final WriteCredit credit;
    private final Runnable onGap;
    private final EventSplitter splitter;
    private @Nullable OutputReader reader;
    private long lastChunkNanos = System.nanoTime();
    private boolean delivered;
    private boolean failing;
    private boolean ended;

    /** Opens the container's output at a position. */
    interface Source {
        OutputReader open(Map<Output, OutputReader.Position> from) throws IOException;
    }

    BatchReader(Source source, EventSplitter splitter, WriteCredit credit, Runnable onGap) {
        this.credit = credit;
        this.onGap = onGap;
        this.source = source;
        this.splitter = splitter;
    }

    /** The events of the next interval; returns early with a full batch or at the end. */
    List<LogEvent> next(long maxBytes) throws InterruptedException {
        List<LogEvent> events = new ArrayList<>();
        long bytes = 0;
        long deadline = System.nanoTime() + BATCH_INTERVAL.toNanos();
        try {
            while (!ended && bytes < maxBytes && System.nanoTime() - deadline < 0) {
                for (LogEvent event : poll()) {
                    events.add(event);
                    bytes += event.size();
                }
            }
            failing = false;
        } catch (IOException | RuntimeException failure) {
            if (!failing) {
                log.atWarn().addKeyValue("error", failure.getMessage()).log("cannot read container output, retrying");
            }
            failing = true;
            close();
            Thread.sleep(RECONNECT_DELAY);
        }
        return events;
    }

    private List<LogEvent> poll() throws IOException, InterruptedException {
        OutputReader open = reader;
        if (open == null) {
            open = source.open(splitter.state().positions());
            reader = open;
            delivered = false;
        }
        OutputReader.Chunk chunk = open.poll(POLL_INTERVAL);
        if (chunk != null) {
            lastChunkNanos = System.nanoTime();
            delivered = true;
            credit.read(chunk, System.currentTimeMillis());
            if (chunk.followsGap()) {
                onGap.run();
            }
            return splitter.accept(chunk);
        }
        if (open.ended()) {
            ended = true;
            return splitter.finish();
        }
        if (!delivered && System.nanoTime() - lastChunkNanos < MAX_SEEK_TIME.toNanos()) {
            credit.seeking(System.currentTimeMillis());
        }
        // Docker 20.10 stops following a log that it rotates while it sends the older records.
        if (delivered
                && System.nanoTime() - lastChunkNanos > STALL_TIMEOUT.toNanos()
                && credit.holds(System.currentTimeMillis())) {
            throw new IOException("the engine does not send what the container has written");
        }
        return System.nanoTime() - lastChunkNanos < MULTILINE_TIMEOUT.toNanos() ? List.of() : splitter.flush();
    }

    boolean ended() {
        return ended;
    }

    EventSplitter.State state() {
        return splitter.state();
    }

    @Override
    public void close() {
        OutputReader open = reader;
        reader = null;
        try {
            if (open != null) {
                open.close();
            }
        } catch (IOException failure) {
            log.atDebug().setCause(failure).log("container output not closed");
        }
    }
}
