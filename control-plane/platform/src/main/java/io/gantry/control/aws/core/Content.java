package io.gantry.control.aws.core;

import io.gantry.control.kernel.state.View;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Immutable bytes in the object store, kept as a sequence of blobs. Rows may share one.
 *
 * @param size in bytes, before encryption
 */
public record Content(String id, long size) {
    public static final BlobIds IDS = new BlobIds("content-");

    /** The bytes in each blob but the last. Part of the stored format. */
    public static final int BLOB_BYTES = 2 << 20;

    /** The id of the blob at an index. */
    public static String blob(String id, long index) {
        return id + '-' + index;
    }

    /** The ids of all blobs, in order. */
    public Stream<String> blobs() {
        return LongStream.range(0, Math.ceilDiv(size, BLOB_BYTES)).mapToObj(index -> blob(id, index));
    }

    /** Whether a row may be the first to use this content. Later, it may have been deleted. */
    public boolean canCommit(View state) {
        return ContentState.canCommit(state, IDS, id, state.nowMillis());
    }
}
