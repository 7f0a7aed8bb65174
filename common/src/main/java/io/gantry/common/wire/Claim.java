package io.gantry.common.wire;

import io.gantry.common.wire.Canonical.Scope;
import io.gantry.common.wire.WireException.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a request says about its signature, in the Authorization header or in a presigned URL.
 *
 * @param time as sent, in ISO 8601's basic format
 * @param validity how long a presigned URL is good for; null for the header
 */
record Claim(
        String accessKey,
        Scope scope,
        String time,
        @Nullable Duration validity,
        @Nullable String token,
        SignedHeaders headers,
        String signature) {
    static final int SIGNATURE_DIGITS = 64;

    private static final int DAY = 8;
    private static final int TIME = DAY + 8;
    private static final Duration LONGEST = Duration.ofDays(7);

    /** Whose key signed, and for what. */
    private record Credential(String accessKey, Scope scope) {

        /** Null for what is none. */
        static @Nullable Credential parse(String text) {
            String[] parts = text.split("/", -1);
            boolean whole = parts.length == 5
                    && !parts[0].isEmpty()
                    && isDay(parts[1])
                    && !parts[2].isEmpty()
                    && !parts[3].isEmpty()
                    && parts[4].equals(Canonical.TERMINATOR);
            return whole ? new Credential(parts[0], new Scope(parts[1], parts[2], parts[3])) : null;
        }
    }

    /** Throws a {@link WireException} if the request has no complete signature. */
    static Claim of(HttpRequest request) {
        String authorization = request.header("authorization");
        return authorization != null ? inHeader(request, authorization) : inQuery(request);
    }

    /** Who the request claims to be from; {@link Identity#ANONYMOUS} if it does not say. */
    static Identity unverified(HttpRequest request) {
        String authorization = request.header("authorization");
        String credential = authorization != null
                ? headerFields(authorization).get("Credential")
                : Canonical.fields(request.query()).get("X-Amz-Credential");
        Credential found = Credential.parse(Objects.requireNonNullElse(credential, ""));
        return found == null
                ? Identity.ANONYMOUS
                : new Identity(found.accessKey, found.scope.region(), found.scope.service());
    }

    /** The service that the request claims to be signed for; empty if it does not say. */
    static String signingName(HttpRequest request) {
        try {
            return unverified(request).service();
        } catch (WireException malformedQuery) {
            return "";
        }
    }

    Identity identity(SigV4.Key key) {
        return new Identity(accessKey, scope.region(), scope.service(), key.role(), key.owner());
    }

    private static Claim inHeader(HttpRequest request, String authorization) {
        if (!authorization.startsWith(Canonical.ALGORITHM + ' ')) {
            String algorithm = authorization.split(" ", 2)[0];
            throw incomplete("Unsupported AWS 'algorithm': '" + algorithm + "'.");
        }
        Map<String, String> fields = headerFields(authorization);
        List<String> missing = new ArrayList<>();
        for (String name : List.of("Credential", "Signature", "SignedHeaders")) {
            if (!fields.containsKey(name)) {
                missing.add("Authorization header requires '" + name + "' parameter.");
            }
        }
        String time = request.header("x-amz-date");
        if (time == null) {
            missing.add("Authorization header requires existence of a 'X-Amz-Date' header.");
        }
        if (time == null || !missing.isEmpty()) {
            throw incomplete(String.join(" ", missing));
        }
        return of(
                field(fields, "Credential"),
                time,
                null,
                request.header("x-amz-security-token"),
                field(fields, "SignedHeaders"),
                field(fields, "Signature"));
    }

    private static Map<String, String> headerFields(String authorization) {
        Map<String, String> fields = new HashMap<>();
        int start = authorization.indexOf(' ') + 1;
        for (String field : authorization.substring(start).split(",", -1)) {
            int equals = field.indexOf('=');
            if (equals > 0) {
                fields.put(
                        field.substring(0, equals).strip(),
                        field.substring(equals + 1).strip());
            }
        }
        return fields;
    }

    private static Claim inQuery(HttpRequest request) {
        Map<String, String> fields = Canonical.fields(request.query());
        if (!fields.containsKey("X-Amz-Signature")) {
            throw new WireException(Kind.MISSING_SIGNATURE, "Request is missing Authentication Token");
        }
        if (!Canonical.ALGORITHM.equals(fields.get("X-Amz-Algorithm"))) {
            throw incomplete("Unsupported AWS 'algorithm' in the query string.");
        }
        return of(
                field(fields, "X-Amz-Credential"),
                field(fields, "X-Amz-Date"),
                validity(fields.getOrDefault("X-Amz-Expires", "900")),
                fields.get("X-Amz-Security-Token"),
                field(fields, "X-Amz-SignedHeaders"),
                field(fields, "X-Amz-Signature"));
    }

    private static Duration validity(String seconds) {
        try {
            Duration validity = Duration.ofSeconds(Integer.parseInt(seconds));
            if (!validity.isNegative() && validity.compareTo(LONGEST) <= 0) {
                return validity;
            }
        } catch (NumberFormatException malformed) {
            // Refused below like a number that is out of range.
        }
        throw incomplete("X-Amz-Expires must be a number of seconds from 0 to 604800.");
    }

    private static String field(Map<String, String> fields, String name) {
        String value = fields.get(name);
        if (value == null) {
            throw incomplete("The query string requires '" + name + "'.");
        }
        return value;
    }

    private static Claim of(
            String credential,
            String time,
            @Nullable Duration validity,
            @Nullable String token,
            String headers,
            String signature) {
        Credential found = Credential.parse(credential);
        if (found == null) {
            throw incomplete("Credential must have exactly 5 slash-delimited elements, e.g."
                    + " keyid/date/region/service/term, got '"
                    + credential
                    + "'");
        }
        if (!isSignature(signature)) {
            throw incomplete("Signature must be 64 hexadecimal digits.");
        }
        checkTime(time, found.scope);
        SignedHeaders signed = SignedHeaders.parse(headers);
        return new Claim(found.accessKey, found.scope, time, validity, token, signed, signature);
    }

    /**
     * That of another request with the same credential and signed headers.
     *
     * @param digits what {@link #isSignature} takes
     */
    Claim again(String at, @Nullable String with, String digits) {
        checkTime(at, scope);
        return new Claim(accessKey, scope, at, validity, with, headers, digits);
    }

    private static void checkTime(String time, Scope scope) {
        if (!isTime(time)) {
            throw incomplete("Date must be in ISO-8601 'basic format'. Got '" + time + "'.");
        }
        if (!time.startsWith(scope.date())) {
            throw new WireException(
                    Kind.INVALID_SIGNATURE,
                    "Date in Credential scope does not match YYYYMMDD from ISO-8601 version of" + " date from HTTP.");
        }
    }

    private static boolean isDay(String text) {
        return text.length() == DAY && areDigits(text, 0, DAY);
    }

    private static boolean isTime(String text) {
        return text.length() == TIME
                && areDigits(text, 0, DAY)
                && text.charAt(DAY) == 'T'
                && areDigits(text, DAY + 1, TIME - 1)
                && text.charAt(TIME - 1) == 'Z';
    }

    private static boolean areDigits(String text, int from, int to) {
        for (int i = from; i < to; i++) {
            if (text.charAt(i) < '0' || text.charAt(i) > '9') {
                return false;
            }
        }
        return true;
    }

    /** Looked at in each request, where patterns would take longer than the hash itself. */
    static boolean isSignature(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (!((c >= '0' && c <= '9') || (c >= 'a' && c <= 'f'))) {
                return false;
            }
        }
        return text.length() == SIGNATURE_DIGITS;
    }

    byte[] signatureBytes() {
        return HexFormat.of().parseHex(signature);
    }

    private static WireException incomplete(String text) {
        return new WireException(Kind.INCOMPLETE_SIGNATURE, text);
    }
}
