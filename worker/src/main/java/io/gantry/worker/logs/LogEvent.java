package io.gantry.worker.logs;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/** An event as PutLogEvents takes it; the timestamp is in milliseconds. */
record LogEvent(long timestamp, String message) {
    static final int MAX_BATCH_BYTES = 1 << 20;
    private static final int MAX_BATCH_EVENTS = 10_000;
    private static final long MAX_BATCH_SPAN_MILLIS = Duration.ofHours(24).toMillis();
    private static final int OVERHEAD_BYTES = 26;
    private static final int ESCAPE_BYTES = 5;

    /** The size that counts against the limit of a request. */
    int size() {
        return message.getBytes(StandardCharsets.UTF_8).length + OVERHEAD_BYTES;
    }

    /** Counts control characters as JSON escapes them, as the request body is limited too. */
    private long requestSize() {
        return size() + ESCAPE_BYTES * message.chars().filter(c -> c < ' ').count();
    }

    /** The longest prefix of {@code events} that one request may carry. */
    static List<LogEvent> firstRequest(List<LogEvent> events) {
        int count = 0;
        long bytes = 0;
        for (LogEvent event : events) {
            bytes += event.requestSize();
            if (count == MAX_BATCH_EVENTS
                    || (count > 0 && bytes > MAX_BATCH_BYTES)
                    || event.timestamp() - events.getFirst().timestamp() >= MAX_BATCH_SPAN_MILLIS) {
                break;
            }
            count++;
        }
        return events.subList(0, count);
    }
}
