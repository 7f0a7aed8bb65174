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
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.net.TcpConfig;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * Sees each accepted connection before Vert.x does. Vert.x has no other hook that runs before the first byte is read,
 * which TLS detection and the connection limits need.
 */
final class AcceptHooks extends NioTransport {
    private final List<Consumer<Channel>> hooks = new CopyOnWriteArrayList<>();

    private AcceptHooks() {}

    static Vertx newVertx(VertxOptions options) {
        return Vertx.builder()
                .with(options)
                .withTransport(new TransportInternal("nio", true, null, new AcceptHooks()))
                .build();
    }

    /** Adds a hook to a Vert.x that {@link #newVertx} made. */
    static void add(Vertx vertx, Consumer<Channel> hook) {
        ((AcceptHooks) ((VertxInternal) vertx).transport()).hooks.add(hook);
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
            hooks.forEach(hook -> hook.accept((Channel) child));
            context.fireChannelRead(child);
        }
    }
}
