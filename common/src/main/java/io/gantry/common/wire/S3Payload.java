package io.gantry.common.wire;

import io.gantry.common.io.BulkInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/**
 * The decoded body of a request to S3. Reading its end verifies the length, the hashes and the checksum that the
 * request declares, and throws S3's error if one differs.
 */
public final class S3Payload extends BulkInputStream {
    /** The largest object or part of one request. */
    public static final long MAX_BYTES = 5L << 30;

    static final String UNSIGNED = "UNSIGNED-PAYLOAD";
    static final String CONTENT_SHA256 = "x-amz-content-sha256";

    private final InputStream in;
    private final Map<S3Checksum, MessageDigest> digests = new EnumMap<>(S3Checksum.class);
    private final Map<S3Checksum, byte[]> results = new EnumMap<>(S3Checksum.class);
    private final List<Runnable> validations = new ArrayList<>();
    private @Nullable S3Checksum declared;
    private long size;

    /** Bytes about which nothing is declared. */
    public S3Payload(InputStream in) {
        this.in = in;
        compute(S3Checksum.MD5);
    }

    /** The body of an authenticated request. */
    public static S3Payload of(S3Request request, InputStream body, ChunkVerifier verifier) {
        String hash = Objects.requireNonNullElse(request.header(CONTENT_SHA256), UNSIGNED);
        InputStream decoded = switch (hash) {
            case "STREAMING-AWS4-HMAC-SHA256-PAYLOAD", "STREAMING-AWS4-HMAC-SHA256-PAYLOAD-TRAILER" ->
                new AwsChunkedStream(body, verifier);
            case "STREAMING-UNSIGNED-PAYLOAD-TRAILER" -> new AwsChunkedStream(body, null);
            default -> body;
        };
        var payload = new S3Payload(decoded);
        boolean chunked = decoded instanceof AwsChunkedStream;
        if (!chunked && !hash.equals(UNSIGNED)) {
            payload.expectSha256(hash);
        }
        payload.expectLength(request.header(chunked ? "x-amz-decoded-content-length" : "content-length"));
        String md5 = request.header("content-md5");
        if (md5 != null) {
            if (S3Checksum.MD5.decode(md5) == null) {
                throw S3Errors.with(
                        S3Errors.of(400, "InvalidDigest", "The Content-MD5 you specified was invalid."),
                        Map.of("Content-MD5", md5));
            }
            payload.expect(S3Checksum.MD5, "Content-MD5", () -> md5);
        }
        // The checksum of CompleteMultipartUpload is that of the object.
        if (!request.completesUpload()) {
            payload.expectChecksum(request);
        }
        return payload;
    }

    private void expectSha256(String hex) {
        if (!Claim.isSignature(hex.toLowerCase(Locale.ROOT))) {
            throw S3Errors.invalidArgument(
                    CONTENT_SHA256,
                    hex,
                    "x-amz-content-sha256 must be UNSIGNED-PAYLOAD, a supported STREAMING value or a SHA-256.");
        }
        compute(S3Checksum.SHA256);
        validations.add(() -> {
            if (!Arrays.equals(results.get(S3Checksum.SHA256), HexFormat.of().parseHex(hex))) {
                throw sha256Mismatch(hex);
            }
        });
    }

    private AwsServiceException sha256Mismatch(String hex) {
        return S3Errors.with(
                S3Errors.of(
                        400,
                        "XAmzContentSHA256Mismatch",
                        "The provided 'x-amz-content-sha256' header does not match what was computed."),
                Map.of(
                        "ClientComputedContentSHA256",
                        hex,
                        "S3ComputedContentSHA256",
                        HexFormat.of().formatHex(results.get(S3Checksum.SHA256))));
    }

    private void expectLength(@Nullable String text) {
        if (text == null) {
            return;
        }
        if (!text.matches("[0-9]{1,18}")) {
            throw S3Errors.of(400, "InvalidArgument", "The declared length of the body is not a number.");
        }
        long length = Long.parseLong(text);
        validateSize(length);
        validations.addFirst(() -> {
            if (size != length) {
                throw S3Errors.incompleteBody("The body has %d bytes, not the declared %d.".formatted(size, length));
            }
        });
    }

    private void expectChecksum(S3Request request) {
        var names = new ArrayList<>(request.headerNames());
        Stream.ofNullable(request.header("x-amz-trailer")).forEach(name -> names.add(name.toLowerCase(Locale.ROOT)));
        names.removeIf(name -> !name.startsWith(S3Checksum.HEADER_PREFIX) || name.matches(".*-(mode|type|algorithm)"));
        if (names.size() > 1) {
            throw S3Errors.invalidRequest(
                    "Expecting a single x-amz-checksum- header. Multiple checksum Types are not allowed.");
        }
        for (String name : names) {
            S3Checksum algorithm = S3Checksum.named(name.substring(S3Checksum.HEADER_PREFIX.length()));
            String value = request.header(name);
            declared = algorithm;
            expect(
                    algorithm,
                    algorithm.name(),
                    () -> value == null && in instanceof AwsChunkedStream chunks ? chunks.trailer(name) : value);
        }
    }

    private void expect(S3Checksum algorithm, String label, Supplier<@Nullable String> value) {
        compute(algorithm);
        validations.add(() -> {
            byte[] expected = algorithm.decode(Objects.requireNonNullElse(value.get(), ""));
            if (expected == null) {
                throw S3Errors.invalidRequest("Value for " + algorithm.header() + " is missing or invalid.");
            }
            if (!Arrays.equals(expected, results.get(algorithm))) {
                throw badDigest(algorithm, label, expected);
            }
        });
    }

    private AwsServiceException badDigest(S3Checksum algorithm, String label, byte[] expected) {
        return S3Errors.with(
                S3Errors.of(400, "BadDigest", "The " + label + " you specified did not match the calculated checksum."),
                Map.of(
                        "ExpectedDigest",
                        Base64.getEncoder().encodeToString(expected),
                        "CalculatedDigest",
                        checksum(algorithm)));
    }

    /** The algorithm of the checksum that the client sends, if any. */
    public @Nullable S3Checksum declaredAlgorithm() {
        return declared;
    }

    /** Also computes this checksum. Call it before the first read. */
    public void compute(S3Checksum algorithm) {
        digests.computeIfAbsent(algorithm, S3Checksum::newDigest);
    }

    /** A computed checksum in base64, once the stream has ended. */
    public String checksum(S3Checksum algorithm) {
        return Base64.getEncoder().encodeToString(Objects.requireNonNull(results.get(algorithm)));
    }

    /** The MD5 in hexadecimal, once the stream has ended. */
    public String md5() {
        return HexFormat.of().formatHex(Objects.requireNonNull(results.get(S3Checksum.MD5)));
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        int count = length == 0 ? 0 : in.read(bytes, offset, length);
        if (count >= 0) {
            size += count;
            validateSize(size);
            digests.values().forEach(digest -> digest.update(bytes, offset, count));
        } else {
            digests.forEach((algorithm, digest) -> results.computeIfAbsent(algorithm, _ -> digest.digest()));
            validations.forEach(Runnable::run);
        }
        return count;
    }

    private static void validateSize(long bytes) {
        if (bytes > MAX_BYTES) {
            throw S3Errors.with(
                    S3Errors.of(400, "EntityTooLarge", "One request can store at most 5 GiB. Use a multipart upload."),
                    Map.of("ProposedSize", bytes, "MaxSizeAllowed", MAX_BYTES));
        }
    }
}
