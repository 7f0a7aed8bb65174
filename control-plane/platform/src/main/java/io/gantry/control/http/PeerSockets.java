package io.gantry.control.http;

import io.gantry.control.kernel.tls.NodeTls;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.WebSocket;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketClientOptions;
import io.vertx.core.http.WebSocketConnectOptions;
import io.vertx.core.net.JdkSSLEngineOptions;
import io.vertx.core.spi.tls.SslContextFactory;
import java.util.List;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSessionContext;

/** Opens WebSockets to other nodes, with the node's identity if the TLS mode says so. */
public final class PeerSockets {
    private final NodeTls tls;
    private final WebSocketClient sockets;

    public PeerSockets(Vertx vertx, WebSocketClientOptions options, NodeTls tls) {
        this.tls = tls;
        options.setSslEngineOptions(new PeerSslEngines());
        sockets = vertx.createWebSocketClient(options);
    }

    public Future<WebSocket> open(String host, int port, String path) {
        return sockets.connect(new WebSocketConnectOptions()
                .setHost(host)
                .setPort(port)
                .setURI(path)
                .setSsl(tls.mode().connectsWithTls()));
    }

    /** Vert.x has no option for the server name, or for a certificate that renews itself. */
    private final class PeerSslEngines extends JdkSSLEngineOptions {
        @Override
        public PeerSslEngines copy() {
            return this;
        }

        @Override
        public SslContextFactory sslContextFactory() {
            return PeerContext::new;
        }
    }

    private final class PeerContext extends SslContext {
        @Override
        public SSLEngine newEngine(ByteBufAllocator allocator) {
            SSLEngine engine = tls.peerEngine(true);
            SSLParameters parameters = engine.getSSLParameters();
            parameters.setServerNames(List.of(new SNIHostName(NodeTls.PEER_NAME)));
            engine.setSSLParameters(parameters);
            return engine;
        }

        @Override
        public SSLEngine newEngine(ByteBufAllocator allocator, String host, int port) {
            return newEngine(allocator);
        }

        @Override
        public boolean isClient() {
            return true;
        }

        @Override
        public List<String> cipherSuites() {
            return List.of(tls.peerContext().getDefaultSSLParameters().getCipherSuites());
        }

        @Override
        @SuppressWarnings("deprecation") // Deprecated, but abstract.
        public io.netty.handler.ssl.ApplicationProtocolNegotiator applicationProtocolNegotiator() {
            return List::of;
        }

        @Override
        public SSLSessionContext sessionContext() {
            return tls.peerContext().getClientSessionContext();
        }
    }
}
