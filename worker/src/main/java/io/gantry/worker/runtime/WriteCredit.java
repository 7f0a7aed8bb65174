package io.gantry.worker.runtime;

import io.gantry.worker.runtime.OutputReader.Chunk;

/**
 * Decides when a container must wait for the reader of its output. Writing uses credit up, and reading returns it. A
 * reader that makes no progress, as in an outage of the control plane, does not hold the container.
 */
public final class WriteCredit {
    /** Well below the size of one of the container engine's log files. */
    private static final long MAX_BYTES = 16 << 20;

    /** What a line adds to such a file, at most, besides its text. */
    private static final int LINE_OVERHEAD_BYTES = 80;

    /** Outlasts a change of leader. */
    private static final long MAX_STALL_MILLIS = 10_000;

    private long bytes = MAX_BYTES;
    private long progressMillis;
    private long writtenMillis;

    /** Older output used no credit, and so returns none. */
    private long chargedSinceMillis;

    private boolean released;

    /** Starts to charge for output; the container wrote freely until now. */
    public synchronized void reset(long nowMillis) {
        bytes = MAX_BYTES;
        chargedSinceMillis = nowMillis;
        writtenMillis = nowMillis;
    }

    /** Charges for output, which has one char for each byte. */
    public synchronized void wrote(String output, long nowMillis) {
        if (released) {
            reset(nowMillis);
            return;
        }
        if (bytes > MAX_BYTES / 2) {
            progressMillis = nowMillis;
        }
        bytes -= cost(output);
        writtenMillis = nowMillis;
    }

    public synchronized void read(Chunk chunk, long nowMillis) {
        released = false;
        progressMillis = nowMillis;
        if (chunk.timeMillis() > writtenMillis) {
            bytes = MAX_BYTES;
        } else if (chunk.timeMillis() >= chargedSinceMillis) {
            bytes = Math.min(MAX_BYTES, bytes + cost(chunk.bytes()));
        }
    }

    /** Counts the search for the reader's position as progress. */
    public synchronized void seeking(long nowMillis) {
        progressMillis = nowMillis;
    }

    /** Whether the container must wait. */
    public synchronized boolean holds(long nowMillis) {
        // The distance also ends the wait when the clock is set back.
        released |= bytes <= 0 && Math.abs(nowMillis - progressMillis) > MAX_STALL_MILLIS;
        return bytes <= 0 && !released;
    }

    private static long cost(String output) {
        long cost = output.length();
        for (int end = output.indexOf('\n'); end >= 0; end = output.indexOf('\n', end + 1)) {
            cost += LINE_OVERHEAD_BYTES;
        }
        return cost;
    }
}
