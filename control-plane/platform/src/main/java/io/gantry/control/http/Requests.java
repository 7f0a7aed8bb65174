package io.gantry.control.http;

import io.gantry.common.wire.HttpRequest;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.SocketAddress;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** Converts the requests of Vert.x. */
public final class Requests {
    private static final byte[] NO_BODY = new byte[0];

    private Requests() {}

    /** A request as the wire layer sees it; usable after the request has ended. */
    public static HttpRequest received(HttpServerRequest request, byte[] body) {
        // They are asked for by name some twenty times, each of which would go through all of them.
        Map<String, String> headers = new HashMap<>();
        request.headers()
                .forEach((name, value) ->
                        headers.merge(name.toLowerCase(Locale.ROOT), value, (first, next) -> first + ',' + next));
        if (request.version() == HttpVersion.HTTP_2 && request.authority() != null) {
            // Signatures cover it under this name.
            headers.putIfAbsent("host", request.authority().toString());
        }
        headers.put(HttpRequest.SCHEME, request.isSSL() ? "https" : "http");
        String path = request.path() == null ? "/" : request.path();
        SocketAddress sender = request.remoteAddress();
        String remote = sender == null ? null : sender.hostAddress();
        return new HttpRequest(
                request.method().name(),
                path,
                request.query(),
                name -> name.equals(HttpRequest.NAMES) ? String.join(",", headers.keySet()) : headers.get(name),
                body,
                remote == null ? "" : remote,
                request.isSSL());
    }

    /** The same, for requests without a body. */
    public static HttpRequest received(HttpServerRequest request) {
        return received(request, NO_BODY);
    }

    static long declaredLength(HttpServerRequest request) {
        String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
        try {
            return length == null ? 0 : Long.parseLong(length);
        } catch (NumberFormatException malformed) {
            return 0;
        }
    }
}
