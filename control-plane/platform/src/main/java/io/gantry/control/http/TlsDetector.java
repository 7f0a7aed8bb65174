package io.gantry.control.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.AbstractSniHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/** Tells TLS from plain HTTP by a connection's first byte, and adds TLS where it is needed. */
final class TlsDetector extends ChannelInboundHandlerAdapter {
    /** The name of this handler in the pipeline, and of those that replace it. */
    static final String NAME = "tls";

    /** The type of a TLS handshake record; no HTTP method begins with it. */
    private static final byte HANDSHAKE = 22;

    private static final int MAX_CLIENT_HELLO_BYTES = 16 << 10;
    private static final long HANDSHAKE_TIMEOUT_MILLIS = 10_000;

    private final ServerCertificates certificates;

    TlsDetector(ServerCertificates certificates) {
        this.certificates = certificates;
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored")
    public void channelRead(ChannelHandlerContext context, Object message) {
        var bytes = (ByteBuf) message;
        if (!bytes.isReadable()) {
            bytes.release();
            return;
        }
        if (bytes.getByte(bytes.readerIndex()) != HANDSHAKE) {
            context.pipeline().remove(this);
        } else if (certificates.exist()) {
            context.pipeline().replace(this, NAME, new ClientHello());
        } else {
            bytes.release();
            context.close();
            return;
        }
        context.fireChannelRead(bytes);
    }

    /** Chooses the certificate by the server name that the client asks for. */
    private final class ClientHello extends AbstractSniHandler<SSLEngine> {
        ClientHello() {
            super(MAX_CLIENT_HELLO_BYTES, HANDSHAKE_TIMEOUT_MILLIS);
        }

        @Override
        protected Future<SSLEngine> lookup(ChannelHandlerContext context, @Nullable String name) {
            var local = (InetSocketAddress) context.channel().localAddress();
            return context.executor().newSucceededFuture(certificates.engine(name, local.getAddress()));
        }

        @Override
        protected void onLookupComplete(
                ChannelHandlerContext context, @Nullable String name, Future<SSLEngine> engine) {
            var handler = new SslHandler(engine.getNow());
            handler.setHandshakeTimeoutMillis(HANDSHAKE_TIMEOUT_MILLIS);
            context.pipeline().replace(this, NAME, handler);
        }
    }
}
