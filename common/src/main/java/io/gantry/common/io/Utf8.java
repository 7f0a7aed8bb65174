package io.gantry.common.io;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;

/** Finds where UTF-8 can be split. */
public final class Utf8 {
    public static final int MAX_CONTINUATION_BYTES = 3;

    private Utf8() {}

    /** The length without a last character whose remaining bytes have yet to come. */
    public static int wholeLength(byte[] bytes) {
        int tail = Math.min(bytes.length, MAX_CONTINUATION_BYTES);
        ByteBuffer in = ByteBuffer.wrap(bytes, bytes.length - tail, tail);
        var _ = StandardCharsets.UTF_8
                .newDecoder()
                .onMalformedInput(CodingErrorAction.IGNORE)
                .decode(in, CharBuffer.allocate(tail), false);
        return in.position();
    }
}
