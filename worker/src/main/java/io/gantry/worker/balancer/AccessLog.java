package io.gantry.worker.balancer;

import io.gantry.worker.balancer.core.AccessLogEntry;
import io.netty.handler.ssl.CipherSuiteConverter;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.HostAndPort;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;

/**
 * Writes a line for each HTTP request of a balancer.
 *
 * @param lines called on any event loop; must not block
 */
public record AccessLog(String balancerArn, Consumer<String> lines) {
    /** AWS's status for a client that left before the response. */
    private static final int CLIENT_CLOSED = 460;

    private static final int STATUS_LINE_BYTES = "HTTP/1.1 200 \r\n".length();

    /** Completes the entry of an exchange that has finished. */
    void write(Exchange exchange, AccessLogEntry entry) {
        HttpServerRequest request = exchange.request;
        boolean tls = exchange.frontend.scheme.equals("https");
        if (entry.status == 0) {
            entry.status = CLIENT_CLOSED;
        }
        if (entry.status == 101) {
            entry.type = tls ? "wss" : "ws";
        } else {
            entry.type = request.version() == HttpVersion.HTTP_2 ? "h2" : exchange.frontend.scheme;
        }
        entry.client = Sockets.text(request.remoteAddress())
                + ':'
                + request.remoteAddress().port();
        HostAndPort authority = request.decoderResult().isFailure() ? null : ForwardedHeaders.authority(request);
        if (authority != null && request.version() != null) {
            String path = Objects.requireNonNullElse(request.path(), "")
                    + (request.query() == null ? "" : '?' + request.query());
            String version = request.version() == HttpVersion.HTTP_2
                    ? "HTTP/2.0"
                    : request.version().alpnName().toUpperCase(Locale.ROOT);
            entry.request = request.method().name()
                    + ' '
                    + exchange.frontend.scheme
                    + "://"
                    + authority.host()
                    + ':'
                    + exchange.frontend.port
                    + path
                    + ' '
                    + version;
            entry.receivedBytes = (request.method().name() + ' ' + request.uri() + ' ' + version + "\r\n").length();
        }
        entry.location = exchange.response.headers().get("location");
        entry.userAgent = request.getHeader("user-agent");
        entry.receivedBytes += size(request.headers()) + request.bytesRead();
        if (entry.status != CLIENT_CLOSED) {
            entry.sentBytes += STATUS_LINE_BYTES
                    + exchange.response.getStatusMessage().length()
                    + size(exchange.response.headers())
                    + exchange.response.bytesWritten();
        }
        if (tls && request.sslSession() instanceof ExtendedSSLSession session) {
            entry.tlsProtocol = session.getProtocol();
            entry.cipher = Objects.requireNonNullElse(
                    CipherSuiteConverter.toOpenSsl(session.getCipherSuite(), false), session.getCipherSuite());
            for (var name : session.getRequestedServerNames()) {
                if (name instanceof SNIHostName host) {
                    entry.serverName = host.getAsciiName();
                }
            }
        }
        lines.accept(entry.line(balancerArn, Instant.now()));
    }

    /** As HTTP/1 encodes them, with the empty line. */
    private static long size(MultiMap headers) {
        long bytes = 2;
        for (Map.Entry<String, String> header : headers) {
            bytes += header.getKey().length() + header.getValue().length() + 4;
        }
        return bytes;
    }
}
