package io.gantry.control.services.logs.store;

import java.nio.charset.StandardCharsets;

/**
 * A log event.
 *
 * @param utf8 the message
 */
@SuppressWarnings("ArrayRecordComponent") // Events are never compared, and copying is costly.
public record LogEvent(long timestampMillis, long ingestionMillis, byte[] utf8) {
    /** What AWS adds to the size of each message in the limits of a batch or page. */
    private static final int OVERHEAD_BYTES = 26;

    public String message() {
        return new String(utf8, StandardCharsets.UTF_8);
    }

    public int size() {
        return utf8.length + OVERHEAD_BYTES;
    }
}
