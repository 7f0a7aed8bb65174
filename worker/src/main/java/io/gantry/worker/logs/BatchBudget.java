package io.gantry.worker.logs;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Divides a fixed part of the heap among the busy shippers. After an outage all of them have a backlog at once, and
 * full batches would exhaust the worker's heap.
 */
final class BatchBudget {
    private static final long MAX_TOTAL_BYTES = 8 << 20;
    private static final long MIN_BATCH_BYTES = 16 << 10;

    private final AtomicInteger busyShippers = new AtomicInteger();

    /** One shipper's part. It is busy while its last batch had at least the minimum size. */
    final class Share implements AutoCloseable {
        private boolean busy;

        /** The size at which the next batch is full. */
        long batchBytes() {
            return busy
                    ? Math.clamp(MAX_TOTAL_BYTES / busyShippers.get(), MIN_BATCH_BYTES, (long) LogEvent.MAX_BATCH_BYTES)
                    : MIN_BATCH_BYTES;
        }

        void recordBatch(long bytes) {
            if (busy != (bytes >= MIN_BATCH_BYTES)) {
                busy = !busy;
                busyShippers.addAndGet(busy ? 1 : -1);
            }
        }

        @Override
        public void close() {
            recordBatch(0);
        }
    }

    Share share() {
        return new Share();
    }
}
