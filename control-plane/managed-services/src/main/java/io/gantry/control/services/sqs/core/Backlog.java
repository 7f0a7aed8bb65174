package io.gantry.control.services.sqs.core;

import java.util.List;

/**
 * Estimates what a queue holds, as the engine tells only how many messages: they are taken to be the last ones sent.
 *
 * @param bytes of the engine's heap
 */
public record Backlog(long oldestMillis, long bytes) {
    private static final int OVERHEAD_BYTES = 1_024;

    /** What was sent in the period that begins at a time. */
    public record Sent(long atMillis, double count, double bytes) {}

    /** Takes ascending periods, and a time before which no held message was sent. */
    public static Backlog of(long depth, List<Sent> periods, long notBeforeMillis) {
        double left = (double) depth;
        double bytes = (double) depth * OVERHEAD_BYTES;
        for (Sent period : periods.reversed()) {
            bytes += period.bytes() * Math.min(1, left / period.count());
            left -= period.count();
            if (left <= 0) {
                return new Backlog(Math.max(notBeforeMillis, period.atMillis()), (long) bytes);
            }
        }
        return new Backlog(notBeforeMillis, (long) bytes);
    }
}
