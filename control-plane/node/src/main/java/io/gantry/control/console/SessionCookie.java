package io.gantry.control.console;

import io.gantry.common.wire.HttpRequest;
import io.gantry.control.console.ConsoleSessions.Secret;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes a session's cookie. Its name derives from the CSRF token, so that installations on one host do not
 * overwrite each other's.
 */
final class SessionCookie {
    private SessionCookie() {}

    static @Nullable Secret read(HttpRequest request, String csrfToken) {
        String prefix = name(csrfToken) + '=';
        return Arrays.stream(
                        Objects.requireNonNullElse(request.header("cookie"), "").split("[;,]", -1))
                .map(String::strip)
                .filter(cookie -> cookie.startsWith(prefix))
                .map(cookie -> new Secret(cookie.substring(prefix.length()), csrfToken))
                .findFirst()
                .orElse(null);
    }

    static Map<String, String> set(HttpRequest request, Secret secret, @Nullable String domain) {
        return header(request, secret, ConsoleSessions.SESSION_LIFETIME, domain);
    }

    static Map<String, String> clear(HttpRequest request, Secret secret) {
        return header(request, new Secret("", secret.csrfToken()), Duration.ZERO, null);
    }

    private static Map<String, String> header(
            HttpRequest request, Secret secret, Duration lifetime, @Nullable String domain) {
        boolean secure = String.valueOf(request.header("origin")).startsWith("https:");
        return Map.of(
                "set-cookie",
                "%s=%s; Path=/console/api/; Max-Age=%d; HttpOnly; SameSite=Strict%s%s"
                        .formatted(
                                name(secret.csrfToken()),
                                secret.cookie(),
                                lifetime.toSeconds(),
                                secure ? "; Secure" : "",
                                domain == null ? "" : "; Domain=" + domain));
    }

    private static String name(String csrfToken) {
        return "gantry-session-" + ConsoleSessions.hash(csrfToken).substring(0, 8);
    }
}
