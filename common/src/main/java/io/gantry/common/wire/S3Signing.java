package io.gantry.common.wire;

import java.util.stream.Collectors;
import java.util.stream.Stream;

/** How Signature Version 4 differs for S3. {@link S3Payload} verifies the body as it is read. */
final class S3Signing {
    private S3Signing() {}

    static String canonical(Claim claim, HttpRequest request) {
        // Otherwise the holder of a presigned PUT could add x-amz-copy-source and read any object.
        for (String name : request.headerNames()) {
            if (name.startsWith("x-amz-")
                    && !name.equals(S3Payload.CONTENT_SHA256)
                    && !claim.headers().names().contains(name)) {
                throw new WireException(
                        WireException.Kind.DENIED,
                        "There were headers present in the request which were not signed: " + name);
            }
        }
        boolean presigned = claim.validity() != null;
        String hash = presigned && !claim.headers().names().contains(S3Payload.CONTENT_SHA256)
                ? Canonical.fields(request.query()).getOrDefault("X-Amz-Content-Sha256", S3Payload.UNSIGNED)
                : request.header(S3Payload.CONTENT_SHA256);
        if (hash == null) {
            throw new WireException(
                    WireException.Kind.INCOMPLETE_SIGNATURE,
                    "Missing required header for this request: x-amz-content-sha256");
        }
        return String.join(
                "\n",
                request.method(),
                path(request.path()),
                Canonical.query(request.query()),
                Canonical.headers(claim.headers(), request.headers()),
                hash);
    }

    /** Encoded once, with its dots and empty segments. */
    private static String path(String path) {
        try {
            return Stream.of(path.split("/", -1))
                    .map(segment ->
                            Text.percentEncode(new StringBuilder(), Text.percentDecoded(segment.replace("+", "%2B"))))
                    .collect(Collectors.joining("/"));
        } catch (IllegalArgumentException malformed) {
            throw WireException.malformed("The path is not properly encoded");
        }
    }
}
