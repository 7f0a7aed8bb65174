package io.gantry.control.services.cloudwatch.store;

import io.gantry.control.kernel.blob.BlobStore;
import io.gantry.control.services.cloudwatch.core.MetricSegment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/** Reads segments through a cache of the most recently used blocks. */
final class SegmentReader {
    private record Address(String blob, int position) {}

    private final BlobStore blobs;
    private final int maxCachedBytes;
    private final SequencedMap<Address, Block> cache = new LinkedHashMap<>(16, 0.75f, true);
    private long cachedBytes;

    SegmentReader(BlobStore blobs, int maxCachedBytes) {
        this.blobs = blobs;
        this.maxCachedBytes = maxCachedBytes;
    }

    /** The entries whose keys have a prefix, beginning at the key {@code from}. */
    Scan scan(MetricSegment segment, String prefix, String from) throws IOException {
        NavigableMap<String, byte[]> index = block(
                        segment, segment.indexPosition(), segment.length() - segment.indexPosition())
                .entries();
        String end = prefix + Character.MAX_VALUE;
        String first = Objects.requireNonNullElse(index.floorKey(from), from);
        return new Scan(segment, index.subMap(first, end).values().iterator(), from, end);
    }

    /** Reads one block at a time. */
    final class Scan {
        private final MetricSegment segment;
        private final Iterator<byte[]> extents;
        private final String from;
        private final String end;
        private Iterator<Map.Entry<String, byte[]>> entries = Collections.emptyIterator();

        private Scan(MetricSegment segment, Iterator<byte[]> extents, String from, String end) {
            this.segment = segment;
            this.extents = extents;
            this.from = from;
            this.end = end;
        }

        /** Null at the end. */
        Map.@Nullable Entry<String, byte[]> next() throws IOException {
            while (!entries.hasNext() && extents.hasNext()) {
                var extent = ByteBuffer.wrap(extents.next());
                entries = block(segment, extent.getInt(), extent.getInt())
                        .entries()
                        .subMap(from, end)
                        .entrySet()
                        .iterator();
            }
            return entries.hasNext() ? entries.next() : null;
        }
    }

    private Block block(MetricSegment segment, int position, int length) throws IOException {
        var address = new Address(segment.blob(), position);
        Block block;
        synchronized (this) {
            block = cache.get(address);
        }
        if (block == null) {
            block = Block.decode(blobs.read(segment.blob(), position, length));
            remember(address, block);
        }
        return block;
    }

    private synchronized void remember(Address address, Block block) {
        if (cache.putIfAbsent(address, block) == null) {
            cachedBytes += block.size();
        }
        while (cachedBytes > maxCachedBytes) {
            cachedBytes -= cache.pollFirstEntry().getValue().size();
        }
    }
}
