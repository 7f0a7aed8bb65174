package io.gantry.worker.balancer;

import io.gantry.common.traffic.BalancerConfig.Certificate;
import io.gantry.common.traffic.BalancerConfig.Listener;
import io.gantry.common.traffic.BalancerConfig.Protocol;
import io.gantry.worker.balancer.core.Attributes;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.SSLEngineOptions;
import io.vertx.core.spi.tls.SslContextFactory;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSessionContext;

/**
 * The TLS context of a listener. It delegates each handshake to the current settings, so that certificates, policy and
 * ALPN change without a new server socket.
 */
final class ListenerTls extends SslContext {
    private record Settings(List<Certificate> certificates, String policy, List<String> alpn) {}

    private record Current(Settings settings, SniKeyManager keys, SslContext context) {}

    /** The JDK's handshakes hold up the event loop for many milliseconds each. */
    private static final SslProvider PROVIDER = OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK;

    private volatile Current current;

    ListenerTls(Listener listener, Attributes attributes) {
        current = load(settings(listener, attributes));
    }

    void update(Listener listener, Attributes attributes) {
        Settings wanted = settings(listener, attributes);
        // A control-plane node sends no certificates while it lacks the encryption key.
        if (!wanted.equals(current.settings()) && !wanted.certificates().isEmpty()) {
            current = load(wanted);
        }
    }

    void install(NetServerOptions options) {
        options.setSsl(true).setUseAlpn(true).setKeyCertOptions(KeyCertOptions.wrap(current.keys()));
        options.setSslEngineOptions(new SSLEngineOptions() {
            @Override
            public SSLEngineOptions copy() {
                return this;
            }

            @Override
            public SslContextFactory sslContextFactory() {
                return () -> ListenerTls.this;
            }
        });
    }

    private static Settings settings(Listener listener, Attributes attributes) {
        return new Settings(
                listener.certificates(),
                Objects.requireNonNullElse(listener.sslPolicy(), ""),
                alpn(listener, attributes));
    }

    private static List<String> alpn(Listener listener, Attributes attributes) {
        if (listener.protocol() == Protocol.HTTPS) {
            return attributes.flag("routing.http2.enabled", true) ? List.of("h2", "http/1.1") : List.of("http/1.1");
        }
        return switch (listener.alpn().isEmpty() ? "None" : listener.alpn().getFirst()) {
            case "HTTP1Only" -> List.of("http/1.1", "http/1.0");
            case "HTTP2Only" -> List.of("h2");
            case "HTTP2Optional" -> List.of("http/1.1", "http/1.0", "h2");
            case "HTTP2Preferred" -> List.of("h2", "http/1.1", "http/1.0");
            default -> List.of();
        };
    }

    /** Every policy gets only ECDHE with authenticated ciphers, and TLS 1.2 unless it requires 1.3. */
    private static Current load(Settings settings) {
        try {
            var keys = new SniKeyManager(settings.certificates());
            SslContextBuilder builder = SslContextBuilder.forServer(keys)
                    .sslProvider(PROVIDER)
                    .protocols(
                            settings.policy().contains("TLS13-1-3")
                                    ? List.of("TLSv1.3")
                                    : List.of("TLSv1.3", "TLSv1.2"));
            builder.ciphers(Http2SecurityUtil.CIPHERS, SupportedCipherSuiteFilter.INSTANCE);
            if (!settings.alpn().isEmpty()) {
                builder.applicationProtocolConfig(new ApplicationProtocolConfig(
                        ApplicationProtocolConfig.Protocol.ALPN,
                        ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                        ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                        settings.alpn()));
            }
            return new Current(settings, keys, builder.build());
        } catch (GeneralSecurityException | SSLException failure) {
            throw new IllegalArgumentException(
                    "cannot load the certificates " + settings.certificates() + ": " + failure.getMessage(), failure);
        }
    }

    @Override
    public boolean isClient() {
        return false;
    }

    @Override
    public List<String> cipherSuites() {
        return current.context().cipherSuites();
    }

    @Override
    @SuppressWarnings("deprecation") // The abstract method has a deprecated return type.
    public io.netty.handler.ssl.ApplicationProtocolNegotiator applicationProtocolNegotiator() {
        return current.context().applicationProtocolNegotiator();
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator) {
        return current.context().newEngine(allocator);
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator, String peerHost, int peerPort) {
        return current.context().newEngine(allocator, peerHost, peerPort);
    }

    @Override
    public SSLSessionContext sessionContext() {
        return current.context().sessionContext();
    }
}
