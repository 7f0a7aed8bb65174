package io.gantry.control.services.cloudwatch.store;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.metric.Statistics;
import io.gantry.control.services.cloudwatch.core.MetricSegment;
import io.gantry.control.services.cloudwatch.core.MetricSegments;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.SortedMap;
import java.util.zip.Deflater;

/** Writes a segment: blocks, then an index block with the first key and the extent of each. */
final class SegmentWriter {
    private static final int BLOCK_BYTES = 32 << 10;

    /** Every query reads the whole index, so one account's long keys must not make it large. */
    private static final int MIN_BLOCK_TO_KEY_RATIO = 32;

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final Block index = new Block();
    private Block block = new Block();
    private long firstMillis = Long.MAX_VALUE;
    private long lastMillis = 0;

    /** Keys must ascend. */
    void add(String key, SortedMap<Long, Statistics> points) {
        if (!points.isEmpty()) {
            firstMillis = Math.min(firstMillis, points.firstKey());
            lastMillis = Math.max(lastMillis, points.lastKey());
        }
        block.put(key, Points.encode(points));
        if (block.size()
                >= Math.max(
                        BLOCK_BYTES,
                        MIN_BLOCK_TO_KEY_RATIO * block.entries().firstKey().length())) {
            endBlock();
        }
    }

    private void endBlock() {
        if (!block.entries().isEmpty()) {
            byte[] encoded = block.encode();
            index.put(
                    block.entries().firstKey(),
                    ByteBuffer.allocate(2 * Integer.BYTES)
                            .putInt(bytes.size())
                            .putInt(encoded.length)
                            .array());
            bytes.writeBytes(encoded);
            block = new Block();
        }
    }

    /** Puts the blob into the object store, and returns the row to commit. */
    MetricSegment store(NodeContext node, long storedAtMillis, boolean rolledUp) throws IOException {
        endBlock();
        int indexPosition = bytes.size();
        // Merges are limited by stored size. Uncompressed, that also limits an index on the heap.
        bytes.writeBytes(index.encode(Deflater.NO_COMPRESSION));
        String blob = node.newBlobId(MetricSegments.BLOBS);
        node.storage().blobs().put(blob, bytes.toByteArray());
        return new MetricSegment(blob, bytes.size(), indexPosition, firstMillis, lastMillis, storedAtMillis, rolledUp);
    }
}
