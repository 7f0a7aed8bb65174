package io.gantry.control.http;

import java.time.Duration;

/**
 * What the clients of one node may occupy together.
 *
 * @param bufferBytes for messages that are partly received or partly sent; as much again for requests that wait, and
 *     twice as much for those that are being handled
 * @param requestTimeout from the first byte of a request to its last
 */
public record HttpLimits(long bufferBytes, int maxConnections, int maxWebSockets, Duration requestTimeout) {
    /** Room for one request of the maximum size, with its headers. */
    public static final long MIN_BUFFER_BYTES = 8L << 20;

    /** The defaults for a heap. */
    public static HttpLimits forHeap(long heapBytes) {
        return new HttpLimits(
                Math.max(heapBytes / 16, MIN_BUFFER_BYTES),
                Math.clamp(heapBytes >> 17, 256, 1 << 20),
                Math.clamp(heapBytes >> 14, 256, 1 << 20),
                Duration.ofSeconds(60));
    }
}
