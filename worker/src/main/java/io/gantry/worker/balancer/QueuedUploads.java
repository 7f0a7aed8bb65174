package io.gantry.worker.balancer;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The uploads that wait for their targets, on one event loop of a balancer. All of the process share one limit. Above
 * it, a loop that has more than an equal share rejects the uploads that have made no progress for longest.
 */
final class QueuedUploads {
    private static final long MAX_PROCESS_BYTES = 128 << 20;

    private static final AtomicLong processBytes = new AtomicLong();
    private static final AtomicInteger queuingLoops = new AtomicInteger();

    /** In the order of their last progress. */
    private final SequencedMap<Upload, Long> uploads = new LinkedHashMap<>();

    private long bytes;

    void set(Upload upload, long queued, boolean progressed) {
        Long before = queued == 0 || progressed ? uploads.remove(upload) : uploads.get(upload);
        if (queued > 0) {
            uploads.put(upload, queued);
        }
        long change = queued - (before == null ? 0 : before);
        queuingLoops.addAndGet(Long.signum(bytes + change) - Long.signum(bytes));
        processBytes.addAndGet(change);
        bytes += change;
    }

    void enforceLimit() {
        while (processBytes.get() > MAX_PROCESS_BYTES && bytes * queuingLoops.get() > MAX_PROCESS_BYTES) {
            uploads.firstEntry().getKey().reject();
        }
    }
}
