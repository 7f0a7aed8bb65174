package io.gantry.control.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.impl.transports.NioTransport;
import io.vertx.core.impl.transports.TransportInternal;
import io.vertx.core.net.TcpConfig;
import java.util.function.Consumer;

/**
 * Sees each accepted connection before Vert.x does. A server of Vert.x speaks either TLS or plain
 * HTTP, and has no other hook that runs before the first byte is read.
 */
final class TlsTransport extends NioTransport {
    private final Consumer<Channel> accepted;

    private TlsTransport(Consumer<Channel> accepted) {
        this.accepted = accepted;
    }

    static Vertx newVertx(VertxOptions options, Consumer<Channel> accepted) {
        return Vertx.builder()
                .with(options)
                .withTransport(new TransportInternal("nio", true, null, new TlsTransport(accepted)))
                .build();
    }

    @Override
    public void configure(TcpConfig config, boolean domainSocket, ServerBootstrap bootstrap) {
        super.configure(config, domainSocket, bootstrap);
        bootstrap.handler(new Acceptor());
    }

    @ChannelHandler.Sharable
    private final class Acceptor extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object child) {
            accepted.accept((Channel) child);
            context.fireChannelRead(child);
        }
    }
}
