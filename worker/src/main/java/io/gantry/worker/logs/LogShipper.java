package io.gantry.worker.logs;

import io.gantry.worker.runtime.LogLosses;
import io.gantry.worker.runtime.WriteCredit;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ships a container's output from its checkpoint until the container exits. Single use. */
final class LogShipper {
    private static final Logger log = LoggerFactory.getLogger(LogShipper.class);
    private static final Duration MIN_RETRY_DELAY = Duration.ofMillis(100);
    private static final Duration MAX_RETRY_DELAY = Duration.ofSeconds(5);

    private static final String MARKER = "[gantry] dropped ";

    /** Buffers are on the worker's heap, whatever size a task definition asks for. */
    private static final long MAX_BUFFER_BYTES = 32L << 20;

    private final LogStream stream;
    private final BatchReader.Source source;
    private final Path file;
    private final BatchBudget.Share budget;
    private final WriteCredit credit;
    private final LogLosses losses;
    private final Deque<Checkpoint> unsent = new ArrayDeque<>();
    private long unsentBytes;
    private long nextOffset;

    /** How many events of the first unsent batch the server has acknowledged. */
    private int acknowledged;

    private boolean checkpointed;

    /** Dropped events that are not reported yet. */
    private long dropped;

    /** Dropped events that the stream does not mention yet. */
    private long unmarked;

    private String dropCause = "";

    LogShipper(
            LogStream stream,
            BatchReader.Source source,
            Path file,
            BatchBudget.Share budget,
            WriteCredit credit,
            LogLosses losses) {
        this.budget = budget;
        this.credit = credit;
        this.losses = losses;
        this.stream = stream;
        this.source = source;
        this.file = file;
    }

    /**
     * Returns once the container has exited and all its output is shipped or dropped.
     *
     * @throws IOException if the checkpoint cannot be read
     */
    void run() throws IOException, InterruptedException {
        Checkpoint saved = Checkpoint.read(file);
        nextOffset = saved.offset();
        enqueue(saved.events(), saved.state());
        checkpointed = true;
        try (var reader = new BatchReader(
                source, new EventSplitter(stream.options().eventStart(), saved.state()), credit, this::reportGap)) {
            while (!unsent.isEmpty() || !reader.ended()) {
                if (!unsent.isEmpty()) {
                    sendWithRetries(reader);
                    continue;
                }
                List<LogEvent> events = read(reader);
                if (!events.isEmpty() || unmarked > 0) {
                    enqueue(events, reader.state());
                }
            }
            // An empty batch records that nothing is left to send.
            enqueue(List.of(), reader.state());
            sendWithRetries(reader);
        } finally {
            reportDrops();
        }
    }

    private List<LogEvent> read(BatchReader reader) throws InterruptedException {
        List<LogEvent> events = reader.next(budget.batchBytes());
        budget.recordBatch(events.stream().mapToLong(LogEvent::size).sum());
        return events;
    }

    private void enqueue(List<LogEvent> events, EventSplitter.State state) {
        List<LogEvent> marked = new ArrayList<>(events);
        if (unmarked > 0) {
            long millis =
                    events.isEmpty() ? state.latestMillis() : events.getFirst().timestamp();
            marked.addFirst(marker(millis, unmarked));
            unmarked = 0;
        }
        var batch = new Checkpoint(nextOffset, marked, state);
        unsent.add(batch);
        unsentBytes += batch.size();
        nextOffset = batch.endOffset();
    }

    private LogEvent marker(long millis, long count) {
        return new LogEvent(millis, MARKER + count + " log events: " + dropCause);
    }

    private void sendWithRetries(BatchReader reader) throws InterruptedException {
        Duration delay = MIN_RETRY_DELAY;
        while (true) {
            boolean rejected;
            try {
                sendFirst();
                return;
            } catch (IOException | RuntimeException failure) {
                rejected = failure instanceof LogsException;
                if (delay.equals(MIN_RETRY_DELAY)) {
                    log.atWarn()
                            .addKeyValue("group", stream.options().group())
                            .addKeyValue("stream", stream.name())
                            .addKeyValue("error", failure.getMessage())
                            .log("cannot ship logs, retrying");
                }
            }
            if (rejected) {
                backOff(delay, reader);
            } else {
                // Through an outage, the output waits on disk in both modes.
                Thread.sleep(delay);
            }
            delay = Duration.ofMillis(Math.min(2 * delay.toMillis(), MAX_RETRY_DELAY.toMillis()));
        }
    }

    private void sendFirst() throws IOException, InterruptedException {
        Checkpoint batch = unsent.getFirst();
        if (!checkpointed) {
            batch.write(file);
            checkpointed = true;
        }
        List<LogEvent> events = batch.events();
        while (acknowledged < events.size()) {
            List<LogEvent> request = LogEvent.firstRequest(events.subList(acknowledged, events.size()));
            try {
                stream.put(batch.offset() + acknowledged, request);
            } catch (LogsException error) {
                if (!error.is("InvalidParameterException")) {
                    throw error;
                }
                log.atWarn()
                        .addKeyValue("stream", stream.name())
                        .addKeyValue("error", error.getMessage())
                        .log("log events rejected");
                dropCause = "CloudWatch Logs rejected them";
                dropped += request.size();
                // A rejected marker gets no further one, or a quiet container would send them for ever.
                unmarked += request.stream()
                        .filter(event -> !event.message().startsWith(MARKER))
                        .count();
            }
            acknowledged += request.size();
        }
        unsentBytes -= unsent.removeFirst().size();
        acknowledged = 0;
        reportDrops();
        checkpointed = false;
    }

    /** In non-blocking mode, reading continues and events beyond the buffer are dropped. */
    private void backOff(Duration delay, BatchReader reader) throws InterruptedException {
        long deadline = System.nanoTime() + delay.toNanos();
        Long configured = stream.options().maxBufferBytes();
        while (configured != null && !reader.ended() && System.nanoTime() - deadline < 0) {
            List<LogEvent> events = read(reader);
            long free = Math.min(configured, MAX_BUFFER_BYTES) - unsentBytes;
            int kept = 0;
            while (kept < events.size() && events.get(kept).size() <= free) {
                free -= events.get(kept++).size();
            }
            int excess = events.size() - kept;
            List<LogEvent> buffered = new ArrayList<>(events.subList(0, kept));
            if (excess > 0) {
                dropCause = "max-buffer-size was full";
                dropped += excess;
            }
            if (kept == 0) {
                unmarked += excess;
                continue;
            }
            // The batch's checkpoint lies after the dropped events, so the same batch must mention them.
            if (excess > 0) {
                buffered.add(marker(events.get(kept).timestamp(), excess));
            }
            enqueue(buffered, reader.state());
        }
        reportDrops();
        Thread.sleep(Duration.ofNanos(Math.max(0, deadline - System.nanoTime())));
    }

    private void reportGap() {
        log.atWarn()
                .addKeyValue("group", stream.options().group())
                .addKeyValue("stream", stream.name())
                .log("output deleted before it was shipped");
        losses.gaps().increment();
    }

    private void reportDrops() {
        if (dropped > 0) {
            log.atWarn()
                    .addKeyValue("group", stream.options().group())
                    .addKeyValue("stream", stream.name())
                    .addKeyValue("dropped", dropped)
                    .log("log events dropped");
            losses.events().add(dropped);
            dropped = 0;
        }
    }
}
