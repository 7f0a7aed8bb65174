package io.gantry.control.http;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The bytes that connections hold in unfinished messages. Above the limit, those that have held theirs longest are
 * evicted, so slow clients cannot lock out fast ones. Thread-safe.
 *
 * @param <H> a holder
 */
final class BufferBudget<H> {
    private final long maxBytes;
    private final Map<H, Long> oldestFirst = new LinkedHashMap<>();
    private long totalBytes;

    BufferBudget(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Sets what a holder has, and returns the holders that must drop theirs. */
    synchronized List<H> update(H holder, long bytes) {
        Long before = bytes == 0 ? oldestFirst.remove(holder) : oldestFirst.put(holder, bytes);
        totalBytes += bytes - (before == null ? 0 : before);
        var evicted = new ArrayList<H>();
        var entries = oldestFirst.entrySet().iterator();
        while (totalBytes > maxBytes) {
            Map.Entry<H, Long> oldest = entries.next();
            totalBytes -= oldest.getValue();
            evicted.add(oldest.getKey());
            entries.remove();
        }
        return evicted;
    }
}
