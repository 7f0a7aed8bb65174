package io.gantry.control.kernel.raft.snapshot;

import io.gantry.control.kernel.raft.codec.UndecodableException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;

/**
 * Splits a sequence of CBOR items without decoding them, so that other threads can. Jackson's own skipping decodes each
 * member's name, which is much of the work.
 *
 * @see <a href="https://www.rfc-editor.org/rfc/rfc8949#section-3">RFC 8949, section 3</a>
 */
final class CborItems {
    private static final int CHUNK_BYTES = 1 << 17;
    private static final int MAX_ITEM_BYTES = 1 << 29;

    /** Above Jackson's limit of nesting, which has applied to whatever was written. */
    private static final int MAX_DEPTH = 1_024;

    private static final int BYTES = 2;
    private static final int TEXT = 3;
    private static final int ARRAY = 4;
    private static final int MAP = 5;
    private static final int TAG = 6;
    private static final int ONE_BYTE_FOLLOWS = 24;
    private static final int EIGHT_BYTES_FOLLOW = 27;
    private static final int INDEFINITE = 31;
    private static final byte BREAK = (byte) 0xff;

    private final InputStream in;
    private byte[] buffer = new byte[2 * CHUNK_BYTES];
    private int start;
    private int limit;

    CborItems(InputStream in) {
        this.in = in;
    }

    /** Whether the next item is a text. */
    boolean atText() {
        if (start == limit) {
            fill();
        }
        return isText(start);
    }

    private boolean isText(int at) {
        return (buffer[at] & 0xff) >>> 5 == TEXT;
    }

    /** The next item. */
    byte[] one() {
        return take(endOfFirst());
    }

    /** The next item and some that follow it, up to the next text. */
    byte[] several() {
        int end = endOfFirst();
        while (end - start < CHUNK_BYTES && end < limit && !isText(end)) {
            int next = skip(end, 0);
            if (next < 0) {
                break;
            }
            end = next;
        }
        return take(end);
    }

    private byte[] take(int end) {
        byte[] items = Arrays.copyOfRange(buffer, start, end);
        start = end;
        return items;
    }

    private int endOfFirst() {
        int end = skip(start, 0);
        while (end < 0) {
            fill();
            end = skip(start, 0);
        }
        return end;
    }

    private void fill() {
        int kept = limit - start;
        if (kept >= MAX_ITEM_BYTES) {
            throw new UndecodableException("an item of more than " + MAX_ITEM_BYTES + " bytes");
        }
        byte[] next = kept == buffer.length ? new byte[2 * kept] : buffer;
        System.arraycopy(buffer, start, next, 0, kept);
        buffer = next;
        start = 0;
        try {
            limit = kept + in.readNBytes(buffer, kept, buffer.length - kept);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        if (limit == kept) {
            throw new UndecodableException("no end");
        }
    }

    /** The end of the item that begins at a position; -1 if it is not in the buffer. */
    private int skip(int from, int depth) {
        if (from >= limit) {
            return -1;
        }
        int major = (buffer[from] & 0xff) >>> 5;
        int info = buffer[from] & INDEFINITE;
        int at = from + 1;
        if (info == INDEFINITE && major >= BYTES && major <= MAP) {
            return skipToBreak(at, deeper(depth));
        } else if (info > EIGHT_BYTES_FOLLOW) {
            throw new UndecodableException("malformed CBOR");
        }
        long argument = info;
        if (info >= ONE_BYTE_FOLLOWS) {
            int end = at + (1 << (info - ONE_BYTE_FOLLOWS));
            if (end > limit) {
                return -1;
            }
            for (argument = 0; at < end; at++) {
                argument = argument << Byte.SIZE | (buffer[at] & 0xff);
            }
        }
        if (major < BYTES || major > TAG) {
            return at;
        } else if (major == TAG) {
            return skip(at, deeper(depth));
        } else if (argument < 0 || argument > limit - at) {
            return -1;
        } else if (major <= TEXT) {
            return at + (int) argument;
        }
        return skipItems(at, major == ARRAY ? argument : 2 * argument, deeper(depth));
    }

    private int skipItems(int from, long count, int depth) {
        int at = from;
        for (long i = 0; i < count && at >= 0; i++) {
            at = skip(at, depth);
        }
        return at;
    }

    private int skipToBreak(int from, int depth) {
        int at = from;
        while (at >= 0 && at < limit) {
            if (buffer[at] == BREAK) {
                return at + 1;
            }
            at = skip(at, depth);
        }
        return -1;
    }

    private static int deeper(int depth) {
        if (depth == MAX_DEPTH) {
            throw new UndecodableException("items nested more than " + MAX_DEPTH + " deep");
        }
        return depth + 1;
    }
}
