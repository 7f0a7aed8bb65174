package io.gantry.common.wire;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/** Strict text: nothing that cannot be written again as UTF-8 comes in, nothing such goes out. */
final class Text {
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private Text() {}

    /** The text itself; a half surrogate pair, which has no UTF-8, is refused. */
    static String checked(String text) {
        if (isBroken(text)) {
            throw WireException.malformed("Text contains an incomplete surrogate pair");
        }
        return text;
    }

    /**
     * Whether a document in JSON or CBOR has no text that {@link #checked} would refuse. One look at all of it is much
     * faster than one at each text; false does not say that there is any.
     */
    static boolean isSurelyWellFormed(byte[] document) {
        var bytes = new String(document, StandardCharsets.ISO_8859_1);
        // Half a pair comes from an escape, UTF-32 (which has zero bytes), three bytes that begin
        // with ED, or an overlong or out-of-range sequence of four bytes.
        return "\\\0\u00ed\u00f0\u00f1\u00f2\u00f3\u00f4\u00f5\u00f6\u00f7"
                .chars()
                .allMatch(c -> bytes.indexOf(c) < 0);
    }

    /** The text as UTF-8, with whatever has none replaced. */
    static byte[] bytes(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        // To read it again is several times as fast as to look for what is broken.
        return new String(bytes, StandardCharsets.UTF_8).equals(text)
                ? bytes
                : wellFormed(text).getBytes(StandardCharsets.UTF_8);
    }

    /** The text with whatever has no UTF-8 replaced. */
    static String wellFormed(String text) {
        if (!isBroken(text)) {
            return text;
        }
        var out = new StringBuilder(text.length());
        text.codePoints().forEach(c -> out.appendCodePoint(isSurrogate(c) ? 0xFFFD : c));
        return out.toString();
    }

    /** To write and read it again is several times as fast as to look at each character. */
    private static boolean isBroken(String text) {
        return !new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8).equals(text);
    }

    private static boolean isSurrogate(int codePoint) {
        return codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE;
    }

    /** Throws {@link IllegalArgumentException} for what is not UTF-8. */
    static String utf8(byte[] bytes) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException malformed) {
            throw new IllegalArgumentException("Text is not valid UTF-8", malformed);
        }
    }

    /**
     * Undoes percent-encoding; a plus sign means a space. Throws {@link IllegalArgumentException} for an incomplete
     * escape.
     */
    static byte[] percentDecoded(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        int length = 0;
        int i = 0;
        while (i < bytes.length) {
            byte b = bytes[i++];
            if (b == '+') {
                b = ' ';
            } else if (b == '%') {
                if (i + 2 > bytes.length) {
                    throw new IllegalArgumentException("Incomplete escape in '" + text + "'");
                }
                int high = HexFormat.fromHexDigit(bytes[i++]);
                b = (byte) ((high << 4) | HexFormat.fromHexDigit(bytes[i++]));
            }
            bytes[length++] = b;
        }
        return Arrays.copyOf(bytes, length);
    }

    /** As AWS does it: everything escaped but letters, digits and {@code -._~}. */
    static StringBuilder percentEncode(StringBuilder out, byte[] bytes) {
        for (byte b : bytes) {
            if (isUnreserved(b)) {
                out.append((char) b);
            } else {
                HEX.toHexDigits(out.append('%'), b);
            }
        }
        return out;
    }

    private static boolean isUnreserved(byte b) {
        return (b >= 'A' && b <= 'Z')
                || (b >= 'a' && b <= 'z')
                || (b >= '0' && b <= '9')
                || b == '-'
                || b == '.'
                || b == '_'
                || b == '~';
    }
}
