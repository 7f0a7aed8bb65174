package io.gantry.control.services.logs.api;

import static io.gantry.control.services.logs.api.LogRequests.INVALID;

import io.gantry.control.services.logs.core.Retention;
import io.gantry.control.services.logs.store.LogEvent;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.cloudwatchlogs.model.InputLogEvent;
import software.amazon.awssdk.services.cloudwatchlogs.model.RejectedLogEventsInfo;

/**
 * The validated events of one PutLogEvents call.
 *
 * @param skipped how many events before the accepted ones are too old
 * @param rejected null if all were accepted
 */
record EventBatch(
        List<LogEvent> accepted, int skipped, @Nullable RejectedLogEventsInfo rejected) {
    private static final int MAX_BYTES = 1 << 20;
    private static final long MAX_AGE_MILLIS = Duration.ofDays(14).toMillis();
    private static final long MAX_FUTURE_MILLIS = Duration.ofHours(2).toMillis();
    private static final long MAX_SPAN_MILLIS = Duration.ofHours(24).toMillis();

    static EventBatch of(List<InputLogEvent> input, Retention retention, long nowMillis, long pendingMillis) {
        List<LogEvent> events = new ArrayList<>(input.size());
        int bytes = 0;
        for (InputLogEvent each : input) {
            var event = new LogEvent(each.timestamp(), nowMillis, each.message().getBytes(StandardCharsets.UTF_8));
            events.add(event);
            bytes += event.size();
        }
        if (bytes > MAX_BYTES) {
            throw INVALID.apply("Upload too large: " + bytes + " bytes exceeds limit of " + MAX_BYTES);
        }
        for (int i = 1; i < events.size(); i++) {
            if (events.get(i).timestampMillis() < events.get(i - 1).timestampMillis()) {
                throw INVALID.apply("Log events in a single PutLogEvents request must be in chronological order.");
            }
        }
        int tooOld = countBefore(events, nowMillis - MAX_AGE_MILLIS);
        int expired = countBefore(events, retention.oldestMillis());
        int start = Math.max(tooOld, expired);
        int end = countBefore(events, Math.max(nowMillis, pendingMillis) + MAX_FUTURE_MILLIS + 1);
        List<LogEvent> accepted = events.subList(start, end);
        if (start < end
                && accepted.getLast().timestampMillis() - accepted.getFirst().timestampMillis() > MAX_SPAN_MILLIS) {
            throw INVALID.apply(
                    "The batch of log events in a single PutLogEvents request cannot span more than 24 hours.");
        }
        var rejected = RejectedLogEventsInfo.builder()
                .tooOldLogEventEndIndex(tooOld == 0 ? null : tooOld)
                .expiredLogEventEndIndex(expired == 0 ? null : expired)
                .tooNewLogEventStartIndex(end == events.size() ? null : end);
        return new EventBatch(accepted, start, accepted.size() == events.size() ? null : rejected.build());
    }

    private static int countBefore(List<LogEvent> events, long millis) {
        int count = 0;
        while (count < events.size() && events.get(count).timestampMillis() < millis) {
            count++;
        }
        return count;
    }
}
