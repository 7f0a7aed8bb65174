package io.gantry.control.services.s3.api;

import io.gantry.common.wire.Caller;
import io.gantry.common.wire.Identity;
import io.gantry.common.wire.S3Request;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Derives the condition keys of S3 that describe a request's signature and connection. */
final class SignatureKeys {
    private static final DateTimeFormatter AMZ_DATE =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

    /** The lowest version that a node accepts; a caller does not record the one that was negotiated. */
    private static final String TLS_VERSION = "1.2";

    private SignatureKeys() {}

    static Map<String, List<String>> of(Caller caller, long nowMillis) {
        var keys = new HashMap<String, List<String>>();
        // A call within the node has no address and no connection.
        if (caller.secure() && !caller.remote().isEmpty()) {
            keys.put("s3:TlsVersion", List.of(TLS_VERSION));
        }
        if (caller.identity().equals(Identity.ANONYMOUS)) {
            return keys;
        }
        String version = caller.header(S3Request.PRESIGNED);
        boolean presigned = version != null;
        keys.put("s3:authType", List.of(presigned ? "REST-QUERY-STRING" : "REST-HEADER"));
        keys.put("s3:signatureversion", List.of(version == null ? "AWS4-HMAC-SHA256" : version));
        String hash = presigned ? "UNSIGNED-PAYLOAD" : caller.header("x-amz-content-sha256");
        if (hash != null) {
            keys.put("s3:x-amz-content-sha256", List.of(hash));
        }
        String date = caller.header("x-amz-date");
        if (presigned && date != null) {
            keys.put("s3:signatureAge", List.of(Long.toString(ageMillis(date, nowMillis))));
        }
        return keys;
    }

    private static long ageMillis(String date, long nowMillis) {
        try {
            return nowMillis - AMZ_DATE.parse(date, Instant::from).toEpochMilli();
        } catch (DateTimeParseException malformed) {
            return Long.MAX_VALUE;
        }
    }
}
