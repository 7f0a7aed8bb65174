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

    /** The size that counts against the limit of a request. */
    int size() {
        return message.getBytes(StandardCharsets.UTF_8).length + OVERHEAD_BYTES;
    }

    /** The longest prefix of {@code events} that one request may carry. */
    static List<LogEvent> firstRequest(List<LogEvent> events) {
        int count = 0;
        long bytes = 0;
        for (LogEvent event : events) {
            bytes += event.size();
            if (count == MAX_BATCH_EVENTS
                    || bytes > MAX_BATCH_BYTES
                    || event.timestamp() - events.getFirst().timestamp() >= MAX_BATCH_SPAN_MILLIS) {
                break;
            }
            count++;
        }
        return events.subList(0, count);
    }
}
