package io.gantry.control.aws.content;

import io.gantry.control.aws.core.Content;
import io.gantry.control.kernel.budget.SharedSlots;
import io.gantry.control.kernel.state.FairShare;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/** Limits the space of all content, and the memory of this node's transfers. */
public final class ContentLimits {
    public static final long DEFAULT_QUOTA_BYTES = 50L << 30;
    private static final Duration MAX_WAIT = Duration.ofSeconds(20);

    /** Two blobs to write, one to read, and one between them. */
    private static final int COPY_BLOBS = 4;

    private static final ScopedValue<Boolean> COPYING = ScopedValue.newInstance();

    private final long quotaBytes;
    private final int maxBlobs;
    private final SharedSlots buffers;

    /** What the rows used at the last sweep, plus what this node has written since. */
    private final Map<String, Long> usedBytes = new HashMap<>();

    private final Map<String, Long> uploadingBytes = new HashMap<>();

    /** Used and uploading, of all accounts. */
    private long totalBytes;

    public ContentLimits(long quotaBytes) {
        this(quotaBytes, Runtime.getRuntime().maxMemory() / 4);
    }

    public ContentLimits(long quotaBytes, long memoryBytes) {
        this.quotaBytes = quotaBytes;
        this.maxBlobs = Math.clamp(memoryBytes / Content.BLOB_BYTES, 2, 1024);
        this.buffers = new SharedSlots(maxBlobs, COPY_BLOBS);
    }

    public long quotaBytes() {
        return quotaBytes;
    }

    public synchronized long usedBytes() {
        return usedBytes.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Corrects the use to what the state's rows add up to. */
    public synchronized void measured(Map<String, Long> bytesByAccount) {
        totalBytes -= usedBytes();
        usedBytes.clear();
        usedBytes.putAll(bytesByAccount);
        totalBytes += usedBytes();
    }

    /**
     * Counts bytes of an upload, also if it throws; {@link #uploaded} must follow. A write that may exceed the quota
     * may also exceed its share.
     */
    synchronized void reserve(ContentShares shares, long bytes, long overQuotaBytes) throws StoreException {
        uploadingBytes.merge(shares.owner(), bytes, Long::sum);
        totalBytes += bytes;
        if (totalBytes - overQuotaBytes > quotaBytes) {
            throw new StoreException(
                    StoreException.Kind.FULL,
                    "The object store is full: images, objects and snapshots may take %d MiB (object-quota)."
                            .formatted(quotaBytes >> 20),
                    null);
        }
        var share = new FairShare(quotaBytes, shares.accounts());
        if (overQuotaBytes <= 0 && share.isContended(totalBytes)) {
            var held = new HashMap<>(usedBytes);
            uploadingBytes.forEach((account, more) -> held.merge(account, more, Long::sum));
            if (share.room(shares.owner(), held) < 0) {
                throw new StoreException(
                        StoreException.Kind.FULL,
                        FairShare.exceeded(shares.owner(), "the object-quota of %d MiB".formatted(quotaBytes >> 20)),
                        null);
            }
        }
    }

    synchronized void uploaded(ContentShares shares, long bytes, boolean complete) {
        uploadingBytes.merge(shares.owner(), -bytes, Long::sum);
        if (complete) {
            usedBytes.merge(shares.owner(), bytes, Long::sum);
        } else {
            totalBytes -= bytes;
        }
    }

    /**
     * Runs a write that reads other content. It gets all its memory first, as writes that wait to read would deadlock.
     */
    public <T> T copying(ContentShares shares, Supplier<T> copy) throws IOException {
        int blobs = Math.min(COPY_BLOBS, maxBlobs);
        acquire(shares, blobs);
        try {
            return ScopedValue.where(COPYING, true).call(copy::get);
        } finally {
            release(shares, blobs);
        }
    }

    /** Waits for the memory of some blobs. */
    void acquire(ContentShares shares, int blobs) throws IOException {
        if (blobs > 0 && !COPYING.isBound() && !buffers.acquire(shares.accounts(), shares.caller(), blobs, MAX_WAIT)) {
            String cause = buffers.hasFree(blobs)
                    ? FairShare.exceeded(shares.caller(), "the node's transfers")
                    : "The node has too many transfers.";
            throw new StoreException(StoreException.Kind.BUSY, cause + " Please try again.", null);
        }
    }

    void release(ContentShares shares, int blobs) {
        if (blobs > 0 && !COPYING.isBound()) {
            buffers.release(shares.caller(), blobs);
        }
    }
}
