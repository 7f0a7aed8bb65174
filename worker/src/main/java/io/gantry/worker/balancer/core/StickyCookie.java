package io.gantry.worker.balancer.core;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The cookies that bind a client to a target or a target group. A value is a token and an expiry time, so every
 * balancer node understands it without shared state.
 */
public enum StickyCookie {
    TARGET("AWSALB"),
    APPLICATION("AWSALBAPP-0"),
    GROUP("AWSALBTG");

    private static final String LIFETIME = "; Max-Age=604800; Path=/";
    private final String cookieName;

    StickyCookie(String cookieName) {
        this.cookieName = cookieName;
    }

    /** Hashes a target's key or a group's ARN. */
    public static String token(String identity) {
        return UUID.nameUUIDFromBytes(identity.getBytes(StandardCharsets.UTF_8)).toString();
    }

    /** The values of {@code Set-Cookie}; the second cookie serves cross-origin requests. */
    public List<String> issue(String token, long expiresMillis) {
        String rest = "=" + token + "." + expiresMillis + LIFETIME;
        return this == APPLICATION
                ? List.of(cookieName + rest)
                : List.of(cookieName + rest, cookieName + "CORS" + rest + "; SameSite=None; Secure");
    }

    /** Returns the token in a request's {@code Cookie} headers, unless it is malformed or expired. */
    public @Nullable String read(List<String> headers, long nowMillis) {
        for (String header : headers) {
            for (String cookie : header.split(";", -1)) {
                String[] parts = cookie.strip().split("[=.]", -1);
                if (parts.length == 3
                        && (parts[0].equals(cookieName) || parts[0].equals(cookieName + "CORS"))
                        && parts[2].matches("[0-9]{1,18}")
                        && Long.parseLong(parts[2]) > nowMillis) {
                    return parts[1];
                }
            }
        }
        return null;
    }
}
