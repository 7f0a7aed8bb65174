package io.gantry.common.config;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/** Decodes files that people write: UTF-8, or the Unicode encoding that a byte order mark names. */
public final class TextFile {
    private static final int MAX_BYTES = 1 << 20;
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    // The mark of UTF-32LE begins with that of UTF-16LE.
    private static final List<Charset> ENCODINGS = List.of(
            StandardCharsets.UTF_32LE, StandardCharsets.UTF_32BE, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE);

    private TextFile() {}

    /** Reads and decodes a file of at most 1 MiB. */
    public static String read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw new MalformedTextException(file.toString(), "is larger than 1 MiB");
            }
            return decode(file.toString(), bytes);
        }
    }

    /** The text without its byte order mark, and with {@code \n} for every line end. */
    public static String decode(String source, byte[] bytes) throws MalformedTextException {
        // Files that were concatenated have a mark at the start of each part.
        return withLineFeeds(decodeVerbatim(source, bytes)).replaceAll("(?md)^" + BYTE_ORDER_MARK, "");
    }

    private static String withLineFeeds(String text) {
        return text.replace("\r\n", "\n").replace('\r', '\n');
    }

    /** The text with its byte order mark and its own line ends. */
    public static String decodeVerbatim(String source, byte[] bytes) throws MalformedTextException {
        Charset encoding = ENCODINGS.stream()
                .filter(each -> isMarked(bytes, each))
                .findFirst()
                .orElse(StandardCharsets.UTF_8);
        CharBuffer chars = CharBuffer.allocate(bytes.length);
        boolean malformed = encoding.newDecoder()
                .decode(ByteBuffer.wrap(bytes), chars, true)
                .isError();
        String text = chars.flip().toString();
        if (text.indexOf('\0') >= 0) {
            throw new MalformedTextException(
                    source, "is binary, or UTF-16 without a byte order mark; save it as UTF-8");
        }
        if (malformed) {
            long line =
                    1 + withLineFeeds(text).chars().filter(each -> each == '\n').count();
            throw new MalformedTextException(
                    source, "is not %s in line %d; save it as UTF-8".formatted(encoding, line));
        }
        return text;
    }

    private static boolean isMarked(byte[] bytes, Charset encoding) {
        byte[] mark = BYTE_ORDER_MARK.getBytes(encoding);
        return bytes.length >= mark.length && Arrays.equals(bytes, 0, mark.length, mark, 0, mark.length);
    }
}
