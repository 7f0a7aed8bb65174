package io.gantry.common.wire;

import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Who asks for an operation, and what the request says beside its parameters.
 *
 * @param headers gives the value of a header by its lower-case name, several joined by commas
 * @param remote the sender's IP address; empty if unknown
 * @param secure whether the request came over TLS
 */
public record Caller(Identity identity, Function<String, @Nullable String> headers, String remote, boolean secure) {

    /** A caller whose address is unknown. */
    public Caller(Identity identity, Function<String, @Nullable String> headers) {
        this(identity, headers, "", false);
    }

    /** The authenticated sender of a request. */
    public static Caller of(Identity identity, HttpRequest request) {
        return new Caller(identity, request.headers(), request.remote(), request.secure());
    }

    public @Nullable String header(String lowerCaseName) {
        return headers.apply(lowerCaseName);
    }

    /** Whether the client called an HTTPS address, also that of a proxy which ended its TLS. */
    public boolean usesHttps() {
        String forwarded = header("x-forwarded-proto");
        return forwarded == null
                ? "https".equals(header(HttpRequest.SCHEME))
                : forwarded.toLowerCase(Locale.ROOT).startsWith("https");
    }
}
