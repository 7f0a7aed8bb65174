package io.gantry.control.aws.content;

import static io.gantry.control.aws.content.SegmentCipher.PLAIN_BYTES;
import static io.gantry.control.aws.content.SegmentCipher.SEGMENTS_PER_BLOB;
import static io.gantry.control.aws.content.SegmentCipher.STORED_BYTES;

import io.gantry.common.check.Check;
import io.gantry.common.time.Clock;
import io.gantry.control.aws.core.Content;
import io.gantry.control.aws.core.ContentState;
import io.gantry.control.kernel.blob.BlobStore;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads {@link Content}, holding at most two of its blobs in memory. Content that no row uses is swept.
 * Failures of the store are a {@link StoreException}; those of the caller's stream pass through.
 *
 * @param executor stores one blob while the next is received
 */
public record ContentStore(
        BlobStore blobs,
        ContentLimits limits,
        ContentShares shares,
        ContentLog log,
        Executor executor,
        Clock clock,
        Supplier<String> ids) {
    private static final long RENEW_MILLIS = Duration.ofSeconds(30).toMillis();
    private static final int WRITE_BYTES = 256 << 10;

    /** Stores a stream durably. A row must use the result within a minute. */
    public Content write(InputStream source) throws IOException {
        return write(source, 0);
    }

    /**
     * The same for a write that is needed to free space: all content may exceed the quota by this much. A negative
     * number leaves that much of the quota free.
     */
    public Content write(InputStream source, long overQuotaBytes) throws IOException {
        return write(new Upload(ids.get()), source, overQuotaBytes);
    }

    private static Content write(Upload upload, InputStream source, long overQuotaBytes) throws IOException {
        try {
            return upload.copy(source, overQuotaBytes);
        } finally {
            upload.release();
        }
    }

    /**
     * Stores lost content again under its id. The caller must have verified that the bytes are the same, because the id
     * determines the key and the nonces.
     */
    public void restore(Content content, byte[] bytes) throws IOException {
        Check.that(bytes.length == content.size(), content);
        var _ = write(new Upload(content.id()), new ByteArrayInputStream(bytes), content.size());
    }

    /** Creates the key of all content, unless it exists. */
    public void createKey() throws StoreException {
        var _ = log.key();
    }

    /** The size of the content in blobs that have this many bytes together. */
    public static long plainSize(long storedBytes) {
        return storedBytes - Math.ceilDiv(storedBytes, STORED_BYTES) * SegmentCipher.TAG_BYTES;
    }

    /** Whether some of the bytes are known to be gone. */
    public boolean isLost(List<Content> parts) {
        return parts.stream().flatMap(Content::blobs).anyMatch(blobs::isLost);
    }

    /** Copies a range to a stream. No byte is written before it is verified. */
    public void read(Content content, long offset, long length, OutputStream out) throws IOException {
        Objects.checkFromToIndex(offset, offset + length, /* length= */ content.size());
        read(List.of(content), offset, length, out);
    }

    /**
     * The same for the concatenation of some parts. If {@link BlobStore#requireAllPresent} finds a blob missing,
     * nothing is written, so that the caller can still answer with an error.
     */
    public void read(List<Content> parts, long offset, long length, OutputStream out) throws IOException {
        var slices = new ArrayList<Slice>();
        long start = 0;
        for (Content part : parts) {
            long from = Math.max(offset, start);
            long to = Math.min(offset + length, start + part.size());
            if (from < to) {
                slices.add(new Slice(part, from - start, to - from));
            }
            start += part.size();
        }
        try {
            // Reading the first blob precedes any output anyway.
            blobs.requireAllPresent(
                    slices.stream().flatMap(Slice::blobs).skip(1).toList());
        } catch (IOException failed) {
            throw StoreException.of(failed);
        }
        for (Slice slice : slices) {
            copy(slice.content(), slice.offset(), slice.length(), out);
        }
    }

    private record Slice(Content content, long offset, long length) {
        Stream<String> blobs() {
            return LongStream.rangeClosed(offset / Content.BLOB_BYTES, (offset + length - 1) / Content.BLOB_BYTES)
                    .mapToObj(index -> Content.blob(content.id(), index));
        }
    }

    private void copy(Content content, long offset, long length, OutputStream out) throws IOException {
        var cipher = new SegmentCipher(log.key(), content.id());
        int buffers = length > PLAIN_BYTES ? 1 : 0;
        limits.acquire(shares, buffers);
        try {
            for (long position = offset, end = offset + length; position < end; ) {
                long blobEnd = (position / Content.BLOB_BYTES + 1) * Content.BLOB_BYTES;
                long until = Math.min(end, blobEnd);
                byte[] plain = readSegments(content, cipher, position / PLAIN_BYTES, until);
                for (int from = (int) (position % PLAIN_BYTES); position < until; ) {
                    int count = (int) Math.min(WRITE_BYTES, until - position);
                    out.write(plain, from, count);
                    from += count;
                    position += count;
                }
            }
        } finally {
            limits.release(shares, buffers);
        }
    }

    /** The plain text of one blob from a segment on, at least up to a position in the content. */
    private byte[] readSegments(Content content, SegmentCipher cipher, long first, long until) throws StoreException {
        long index = first / SEGMENTS_PER_BLOB;
        String blob = Content.blob(content.id(), index);
        long end = Math.min(content.size(), Math.ceilDiv(until, PLAIN_BYTES) * PLAIN_BYTES);
        int position = (int) (first % SEGMENTS_PER_BLOB) * STORED_BYTES;
        int length = SegmentCipher.storedLength((int) (end - first * PLAIN_BYTES));
        try {
            byte[] bytes = readIntact(blob, position, length, cipher, first);
            if (bytes == null && blobs.replaceDamaged(blob, copy -> isIntact(content, index, copy, cipher))) {
                bytes = readIntact(blob, position, length, cipher, first);
            }
            if (bytes != null) {
                return bytes;
            }
        } catch (IOException failed) {
            throw StoreException.of(failed);
        }
        throw new StoreException(
                StoreException.Kind.CORRUPT,
                "The blob %s in the object store is corrupted, and no intact copy was found.".formatted(blob),
                null);
    }

    private byte @Nullable [] readIntact(String blob, int position, int length, SegmentCipher cipher, long first)
            throws IOException {
        try {
            byte[] bytes = blobs.read(blob, position, length);
            return cipher.decrypt(first, bytes) ? bytes : null;
        } catch (EOFException truncated) {
            return null;
        }
    }

    private static boolean isIntact(Content content, long index, byte[] copy, SegmentCipher cipher) {
        int plainLength = (int) Math.min(Content.BLOB_BYTES, content.size() - index * Content.BLOB_BYTES);
        return copy.length == SegmentCipher.storedLength(plainLength)
                && cipher.decrypt(index * SEGMENTS_PER_BLOB, copy.clone());
    }

    private final class Upload {
        private long renewedAtMillis = clock.nowMillis();
        private final String id;
        private CompletableFuture<?> storing = CompletableFuture.completedFuture(null);
        private long size;
        private int buffers;
        private boolean complete;

        Upload(String id) {
            this.id = id;
        }

        Content copy(InputStream source, long overQuotaBytes) throws IOException {
            var cipher = new SegmentCipher(log.key(), id);
            byte[] plain = new byte[PLAIN_BYTES];
            byte[] filling = new byte[STORED_BYTES];
            byte[] spare = filling;
            int filled = 0;
            for (int count; (count = source.readNBytes(plain, 0, PLAIN_BYTES)) > 0; ) {
                if (size == PLAIN_BYTES) {
                    limits.acquire(shares, 2);
                    buffers = 2;
                }
                if (filled == filling.length) {
                    filling = Arrays.copyOf(filling, Math.min(4 * filled, SEGMENTS_PER_BLOB * STORED_BYTES));
                }
                filled += cipher.encrypt(size / PLAIN_BYTES, plain, count, filling, filled);
                size += count;
                limits.reserve(shares, count, overQuotaBytes);
                renewLease();
                if (size % Content.BLOB_BYTES == 0) {
                    store(filling);
                    byte[] stored = filling;
                    filling = spare;
                    spare = stored;
                    filled = 0;
                }
            }
            if (filled > 0) {
                store(Arrays.copyOf(filling, filled));
            }
            awaitStored();
            renewLease();
            complete = true;
            return new Content(id, size);
        }

        private void store(byte[] bytes) throws StoreException {
            awaitStored();
            String blob = Content.blob(id, (size - 1) / Content.BLOB_BYTES);
            storing = CompletableFuture.runAsync(
                    () -> {
                        try {
                            blobs.put(blob, bytes);
                        } catch (IOException failed) {
                            throw new CompletionException(failed);
                        }
                    },
                    executor);
        }

        private void awaitStored() throws StoreException {
            try {
                storing.join();
            } catch (CompletionException failed) {
                throw StoreException.of(Objects.requireNonNullElse(failed.getCause(), failed));
            }
        }

        private void renewLease() throws StoreException {
            long now = clock.nowMillis();
            if (now - renewedAtMillis > RENEW_MILLIS) {
                log.commit(new ContentState.RenewLease(id));
                renewedAtMillis = now;
            }
        }

        void release() {
            limits.release(shares, buffers);
            limits.uploaded(shares, size, complete);
        }
    }
}
