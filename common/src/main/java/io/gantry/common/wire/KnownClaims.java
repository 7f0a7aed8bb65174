package io.gantry.common.wire;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Reads claims, and spares most of that for clients that have asked before: their Authorization header is the same all
 * day but for the signature at its end, and taking it apart costs as much as all hashes of a request together. Safe for
 * use by many threads.
 */
final class KnownClaims {
    private static final int MOST = 1_000;
    private static final int LONGEST_HEADER = 1_000;
    private static final String LAST_FIELD = ", Signature=";

    /** By all that precedes the signature. Nothing here has been verified. */
    private final Map<String, Claim> known = new ConcurrentHashMap<>();

    /** Whatever {@link Claim#of} returns or throws. */
    Claim of(HttpRequest request) {
        String header = request.header("authorization");
        String time = request.header("x-amz-date");
        if (header == null || time == null || header.length() > LONGEST_HEADER) {
            return Claim.of(request);
        }
        int end = header.length() - Claim.SIGNATURE_DIGITS;
        if (!header.startsWith(LAST_FIELD, end - LAST_FIELD.length())) {
            return Claim.of(request);
        }
        String signature = header.substring(end);
        if (!Claim.isSignature(signature)) {
            return Claim.of(request);
        }
        String beginning = header.substring(0, end);
        Claim earlier = known.get(beginning);
        return earlier == null
                ? remember(beginning, Claim.of(request))
                : earlier.again(time, request.header("x-amz-security-token"), signature);
    }

    private Claim remember(String beginning, Claim claim) {
        if (known.size() >= MOST) {
            known.clear();
        }
        // Tokens may be long, and are of no use here.
        known.put(beginning, claim.again(claim.time(), null, claim.signature()));
        return claim;
    }
}
