package io.gantry.worker.balancer;

import io.gantry.worker.balancer.core.HttpSettings;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.HostAndPort;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Derives the headers that a target or a client gets from those that the other side sent. */
final class ForwardedHeaders {
    private static final List<String> HOP_BY_HOP = List.of(
            "connection", "keep-alive", "proxy-connection", "transfer-encoding", "upgrade", "te", "http2-settings");

    private ForwardedHeaders() {}

    /** The host that a request is for; null if it is missing or malformed. */
    static @Nullable HostAndPort authority(HttpServerRequest request) {
        String uri = request.uri();
        int scheme = uri == null || uri.startsWith("/") ? -1 : uri.indexOf("://");
        String named =
                uri != null && scheme > 0 ? uri.substring(scheme + 3).split("[/?]", 2)[0] : request.getHeader("host");
        if (uri == null || request.version() == HttpVersion.HTTP_2) {
            return uri == null ? null : request.authority();
        }
        if (named == null) {
            return request.version() == HttpVersion.HTTP_1_0
                    ? HostAndPort.authority(request.localAddress().hostAddress())
                    : null;
        }
        try {
            return named.isEmpty() ? null : HostAndPort.parseAuthority(named, -1);
        } catch (IllegalArgumentException | IndexOutOfBoundsException malformed) {
            return null;
        }
    }

    /** The host that the target is told: with the listener's port unless that is 80 or 443. */
    static HostAndPort targetAuthority(HostAndPort sent, int listenerPort, HttpSettings settings) {
        if (settings.preserveHost()) {
            return sent;
        }
        boolean standard = listenerPort == 80 || listenerPort == 443;
        return HostAndPort.authority(sent.host(), standard ? -1 : sent.port() < 0 ? listenerPort : sent.port());
    }

    /**
     * Copies the end-to-end headers.
     *
     * @throws IllegalArgumentException if a name or value is not allowed in HTTP
     */
    static void copy(MultiMap from, MultiMap to) {
        from.forEach((name, value) -> {
            if (!name.startsWith(":") && !isHopByHop(name)) {
                to.add(name, value);
            }
        });
        for (String name : listElements(from, "connection")) {
            if (!name.equalsIgnoreCase("content-length")) {
                to.remove(name);
            }
        }
        if (from.contains("transfer-encoding")) {
            to.remove("content-length");
        }
    }

    /** The elements of a header whose lines are lists with commas. */
    static List<String> listElements(MultiMap headers, String name) {
        if (!headers.contains(name)) {
            return List.of();
        }
        var members = new ArrayList<String>();
        for (String line : headers.getAll(name)) {
            for (String member : line.split(",", -1)) {
                if (!member.isBlank()) {
                    members.add(member.strip());
                }
            }
        }
        return members;
    }

    static boolean hasConnectionOption(MultiMap headers, String option) {
        for (String each : listElements(headers, "connection")) {
            if (each.equalsIgnoreCase(option)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isHopByHop(String name) {
        for (String each : HOP_BY_HOP) {
            if (each.equalsIgnoreCase(name)) {
                return true;
            }
        }
        return false;
    }

    /** The request's headers for a target, without {@code Host}. */
    static MultiMap forTarget(Exchange exchange) {
        HttpServerRequest request = exchange.request;
        MultiMap headers = MultiMap.caseInsensitiveMultiMap();
        copy(request.headers(), headers);
        headers.remove("host").remove("expect");
        if (exchange.settings.dropInvalidHeaders()) {
            List.copyOf(headers.names()).stream()
                    .filter(name -> !name.matches("[-A-Za-z0-9]+"))
                    .forEach(headers::remove);
        }
        if (request.version() == HttpVersion.HTTP_2 && headers.contains("cookie")) {
            headers.set("cookie", String.join("; ", headers.getAll("cookie")));
        }
        if (exchange.settings.isServiceConnect()) {
            return headers;
        }
        forwardedFor(request, exchange.settings, headers);
        headers.set("X-Forwarded-Proto", exchange.frontend.scheme);
        headers.set("X-Forwarded-Port", Integer.toString(exchange.frontend.port));
        headers.set("X-Amzn-Trace-Id", traceId(headers.get("X-Amzn-Trace-Id")));
        SSLSession session = exchange.settings.tlsHeaders() ? request.sslSession() : null;
        if (session != null) {
            headers.set("x-amzn-tls-version", session.getProtocol());
            headers.set("x-amzn-tls-cipher-suite", session.getCipherSuite());
        }
        return headers;
    }

    private static void forwardedFor(HttpServerRequest request, HttpSettings settings, MultiMap headers) {
        if (settings.forwardedForMode().equals("remove")) {
            headers.remove("X-Forwarded-For");
        } else if (settings.forwardedForMode().equals("append")) {
            String client = Sockets.text(request.remoteAddress());
            if (settings.forwardClientPort()) {
                client = (client.contains(":") ? "[" + client + "]" : client)
                        + ":"
                        + request.remoteAddress().port();
            }
            List<String> earlier = headers.getAll("X-Forwarded-For");
            headers.set("X-Forwarded-For", earlier.isEmpty() ? client : String.join(", ", earlier) + ", " + client);
        }
    }

    private static String traceId(@Nullable String sent) {
        HexFormat hex = HexFormat.of();
        ThreadLocalRandom random = ThreadLocalRandom.current();
        String id = "1-"
                + hex.toHexDigits((int) (System.currentTimeMillis() / 1000))
                + "-"
                + hex.toHexDigits(random.nextLong())
                + hex.toHexDigits(random.nextInt());
        if (sent == null) {
            return "Root=" + id;
        }
        return (sent.contains("Root=") ? "Self=" : "Root=") + id + ";" + sent.replaceFirst("^Self=[^;]*;", "");
    }
}
