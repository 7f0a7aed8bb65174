package io.gantry.system;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A recorded call on a queue. One that is not acknowledged may take effect at any later time, or never. */
sealed interface QueueCall {
    /** When the client began the call and when it ended, in nanoseconds. */
    record Span(long start, long end) {}

    /** A message as its producer wrote it. The body is unique, and only a FIFO message has a group. */
    record Content(String body, @Nullable String group, Map<String, String> attributes) {}

    record Delivery(String messageId, Content content) {}

    Span span();

    boolean acknowledged();

    record Send(
            Span span,
            Content content,
            Duration delay,
            @Nullable String messageId) implements QueueCall {
        @Override
        public boolean acknowledged() {
            return messageId != null;
        }
    }

    record Receive(Span span, boolean acknowledged, Duration visibility, List<Delivery> deliveries)
            implements QueueCall {}

    record Delete(Span span, boolean acknowledged, String body) implements QueueCall {}
}
