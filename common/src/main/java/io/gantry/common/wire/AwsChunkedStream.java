package io.gantry.common.wire;

import io.gantry.common.io.BulkInputStream;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decodes an aws-chunked body. A chunk is verified after it was read, so the data is trustworthy only once the stream
 * has ended.
 */
final class AwsChunkedStream extends BulkInputStream {
    private static final int MAX_LINE_BYTES = 256;
    private static final int MAX_TRAILER_LINES = 8;
    private static final String TRAILER_SIGNATURE = "x-amz-trailer-signature";
    private static final Pattern CHUNK_HEADER = Pattern.compile("([0-9a-fA-F]{1,15})(?:;chunk-signature=(.*))?");

    private final InputStream in;
    private final @Nullable ChunkVerifier verifier;
    private final MessageDigest chunkHash = S3Checksum.SHA256.newDigest();
    private final Map<String, String> trailers = new TreeMap<>();
    private String signature = "";
    private long remaining;
    private boolean ended;

    /**
     * Wraps a body.
     *
     * @param verifier null if the chunks are not signed
     */
    AwsChunkedStream(InputStream in, @Nullable ChunkVerifier verifier) {
        this.in = new BufferedInputStream(in);
        this.verifier = verifier;
    }

    /** A trailing header, once the stream has ended. */
    @Nullable String trailer(String lowerCaseName) {
        return trailers.get(lowerCaseName);
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        if (remaining == 0 && !ended) {
            beginChunk();
        }
        if (ended) {
            return -1;
        }
        int count = in.read(bytes, offset, (int) Math.min(length, remaining));
        if (count < 0) {
            throw S3Errors.incompleteBody("The body ends within a chunk.");
        }
        if (verifier != null) {
            chunkHash.update(bytes, offset, count);
        }
        remaining -= count;
        if (remaining == 0) {
            if (!"".equals(line())) {
                throw S3Errors.incompleteBody("A chunk does not have its declared size.");
            }
            verifyChunk();
        }
        return count;
    }

    private void beginChunk() throws IOException {
        Matcher header = CHUNK_HEADER.matcher(Objects.requireNonNullElse(line(), ""));
        if (!header.matches()) {
            throw S3Errors.incompleteBody("The header of a chunk is missing or malformed.");
        }
        remaining = Long.parseLong(header.group(1), 16);
        signature = Objects.requireNonNullElse(header.group(2), "");
        if (remaining == 0) {
            verifyChunk();
            readTrailers();
            ended = true;
        }
    }

    private void verifyChunk() {
        if (verifier != null) {
            verifier.verify(false, chunkHash.digest(), signature);
        }
    }

    private void readTrailers() throws IOException {
        int lines = 0;
        for (String line = line(); line != null; line = line()) {
            int colon = line.indexOf(':');
            if (++lines > MAX_TRAILER_LINES || (colon <= 0 && !line.isEmpty())) {
                throw S3Errors.of(400, "MalformedTrailerError", "The trailer of the body is malformed.");
            }
            if (colon > 0) {
                trailers.put(
                        line.substring(0, colon).toLowerCase(Locale.ROOT),
                        line.substring(colon + 1).strip());
            }
        }
        String signed = Objects.requireNonNullElse(trailers.remove(TRAILER_SIGNATURE), "");
        if (verifier != null && !trailers.isEmpty()) {
            var text = new StringBuilder();
            trailers.forEach(
                    (name, value) -> text.append(name).append(':').append(value).append('\n'));
            verifier.verify(true, Hash.digest(Text.bytes(text.toString())), signed);
        }
    }

    /** The next line without its end; null at the end of the body. */
    private @Nullable String line() throws IOException {
        var line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                return line.isEmpty() ? null : line.toString();
            }
            if (line.length() == MAX_LINE_BYTES) {
                throw S3Errors.incompleteBody("A line of the chunked body is too long.");
            }
            line.append((char) next);
        }
        return line.toString().replace("\r", "");
    }
}
