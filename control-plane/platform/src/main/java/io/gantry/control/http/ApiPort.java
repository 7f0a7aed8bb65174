package io.gantry.control.http;

import io.gantry.common.wire.HttpReply;
import io.gantry.control.kernel.tls.NodeTls;
import io.netty.channel.Channel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/** Serves HTTPS and plain HTTP on one port, and decides who may use which and see the status. */
public final class ApiPort {
    private static final AttributeKey<ApiPort> PORT = AttributeKey.valueOf("gantry.port");
    private static final AttributeKey<Boolean> AGENT = AttributeKey.valueOf("gantry.agent");
    private static final Set<String> TOKEN_PATHS =
            Set.of("/metrics", "/status", "/discovery/nodes", "/discovery/workers", "/discovery/tasks");
    private static final String BEARER = "Bearer ";
    private static final HttpReply TLS_REQUIRED = new HttpReply(
            403, "application/x-amz-json-1.1", Map.of("x-amzn-ErrorType", "AccessDeniedException"), """
                    {"__type":"AccessDeniedException","message":"This installation requires HTTPS. \
                    Use https:// with the same port, and name the file that 'gantry tls ca' prints \
                    in AWS_CA_BUNDLE or in a worker's ca-file."}
                    """.getBytes(
                            StandardCharsets.UTF_8));
    private static final HttpReply TOKEN_REQUIRED = new HttpReply(
            401,
            "text/plain",
            Map.of("WWW-Authenticate", "Bearer"),
            "This page requires the node's status-token: send Authorization: Bearer TOKEN\n"
                    .getBytes(StandardCharsets.UTF_8));

    private final ServerCertificates certificates;
    private final byte[] token;
    private final Predicate<InetAddress> isLocal;

    /** The WebSockets without TLS from other machines; closed ones remove themselves. */
    private final ChannelGroup plainSockets = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);

    /**
     * Listens nowhere yet.
     *
     * @param token what {@code /metrics} and {@code /status} require; empty for nothing
     * @param isLocal whether a client at an address may always use plain HTTP
     */
    public ApiPort(NodeTls tls, @Nullable OperatorCertificate operator, String token, Predicate<InetAddress> isLocal) {
        this.certificates = new ServerCertificates(tls, operator);
        this.token = token.getBytes(StandardCharsets.UTF_8);
        this.isLocal = isLocal;
        tls.onUpdate(() -> {
            if (!tls.mode().acceptsPlain()) {
                var _ = plainSockets.close();
            }
        });
    }

    /** A Vert.x whose servers follow this port's rules. */
    public Vertx newVertx() {
        Vertx vertx = HttpServer.newVertx();
        AcceptHooks.add(vertx, channel -> {
            channel.attr(PORT).set(this);
            channel.pipeline().addFirst(TlsDetector.NAME, new TlsDetector(certificates));
        });
        return vertx;
    }

    /** The addresses of the agents on other machines that are connected without TLS. */
    public List<String> plainAgents() {
        return plainSockets.stream()
                .filter(channel -> channel.hasAttr(AGENT))
                .map(channel -> remote(channel).getHostAddress())
                .distinct()
                .sorted()
                .toList();
    }

    /** The reply to a request that must not be served; null for any other. */
    static @Nullable HttpReply rejection(HttpServerRequest request) {
        Channel channel = ((ConnectionBase) request.connection()).channel();
        ApiPort port = channel.attr(PORT).get();
        return port == null ? null : port.validate(request, channel);
    }

    private @Nullable HttpReply validate(HttpServerRequest request, Channel channel) {
        if (!request.isSSL() && !isLocal.test(remote(channel))) {
            // Added before the mode is read, so that a concurrent change of mode misses none.
            if (request.canUpgradeToWebSocket()) {
                plainSockets.add(channel);
            }
            if (!certificates.node().mode().acceptsPlain()) {
                return TLS_REQUIRED;
            }
            if ("/acs/ws".equals(request.path())) {
                channel.attr(AGENT).set(true);
            }
        }
        boolean guarded = token.length > 0 && TOKEN_PATHS.contains(String.valueOf(request.path()));
        return guarded && !hasToken(request) && !isPeer(request) ? TOKEN_REQUIRED : null;
    }

    private static InetAddress remote(Channel channel) {
        return ((InetSocketAddress) channel.remoteAddress()).getAddress();
    }

    private boolean hasToken(HttpServerRequest request) {
        String header = request.getHeader("authorization");
        return header != null
                && header.regionMatches(true, 0, BEARER, 0, BEARER.length())
                && MessageDigest.isEqual(
                        header.substring(BEARER.length()).strip().getBytes(StandardCharsets.UTF_8), token);
    }

    /** Only peers are asked for a certificate, and the handshake has validated it. */
    private static boolean isPeer(HttpServerRequest request) {
        try {
            return request.isSSL() && request.sslSession().getPeerCertificates().length > 0;
        } catch (SSLPeerUnverifiedException anonymous) {
            return false;
        }
    }
}
