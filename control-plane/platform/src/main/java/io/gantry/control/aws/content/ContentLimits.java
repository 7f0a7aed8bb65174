package io.gantry.control.aws.content;

import io.gantry.control.aws.core.Content;
import java.io.IOException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Limits the space of all content, and the memory of this node's transfers. */
public final class ContentLimits {
    public static final long DEFAULT_QUOTA_BYTES = 50L << 30;
    private static final int WAIT_SECONDS = 20;

    /** Two blobs to write, one to read, and one between them. */
    private static final int COPY_BLOBS = 4;

    private static final ScopedValue<Boolean> COPYING = ScopedValue.newInstance();

    private final long quotaBytes;
    private final int maxBlobs;
    private final Semaphore buffers;

    /** What the rows used at the last sweep, plus what this node has written since. */
    private final AtomicLong usedBytes = new AtomicLong();

    private final AtomicLong uploadingBytes = new AtomicLong();

    public ContentLimits(long quotaBytes) {
        this(quotaBytes, Runtime.getRuntime().maxMemory() / 4);
    }

    public ContentLimits(long quotaBytes, long memoryBytes) {
        this.quotaBytes = quotaBytes;
        this.maxBlobs = Math.clamp(memoryBytes / Content.BLOB_BYTES, 2, 1024);
        this.buffers = new Semaphore(maxBlobs, true);
    }

    public long quotaBytes() {
        return quotaBytes;
    }

    public long usedBytes() {
        return usedBytes.get();
    }

    /** Corrects the use to what the state's rows add up to. */
    public void measured(long bytes) {
        usedBytes.set(bytes);
    }

    /** Counts bytes of an upload, also if it throws; {@link #uploaded} must follow. */
    void reserve(long bytes, long overQuotaBytes) throws StoreException {
        if (uploadingBytes.addAndGet(bytes) + usedBytes.get() - overQuotaBytes > quotaBytes) {
            throw new StoreException(
                    StoreException.Kind.FULL,
                    "The object store is full: images, objects and snapshots may take %d MiB (object-quota)."
                            .formatted(quotaBytes >> 20),
                    null);
        }
    }

    void uploaded(long bytes, boolean complete) {
        usedBytes.addAndGet(complete ? bytes : 0);
        uploadingBytes.addAndGet(-bytes);
    }

    /**
     * Runs a write that reads other content. It gets all its memory first, as writes that wait to
     * read would deadlock.
     */
    public <T> T copying(Supplier<T> copy) throws IOException {
        int blobs = Math.min(COPY_BLOBS, maxBlobs);
        acquire(blobs);
        try {
            return ScopedValue.where(COPYING, true).call(copy::get);
        } finally {
            release(blobs);
        }
    }

    /** Waits for the memory of some blobs. */
    void acquire(int blobs) throws IOException {
        try {
            if (blobs > 0
                    && !COPYING.isBound()
                    && !buffers.tryAcquire(blobs, WAIT_SECONDS, TimeUnit.SECONDS)) {
                throw new StoreException(
                        StoreException.Kind.BUSY,
                        "The node has too many transfers. Please try again.",
                        null);
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            throw StoreException.of(closing);
        }
    }

    void release(int blobs) {
        if (!COPYING.isBound()) {
            buffers.release(blobs);
        }
    }
}
