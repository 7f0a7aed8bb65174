package io.gantry.common.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.impl.http1.Http1ServerConnection;

/**
 * Declines offers to upgrade to HTTP/2 on a connection that has begun in HTTP/1. Vert.x would answer them with 400, and
 * Java's HTTP client repeats its offer with every request.
 */
public final class LateUpgradeFilter extends ChannelInboundHandlerAdapter {
    private LateUpgradeFilter() {}

    /** For the connection handler of a server that accepts HTTP/2 without TLS. */
    public static void addTo(HttpConnection connection) {
        if (connection instanceof Http1ServerConnection http1) {
            ChannelHandlerContext vertx = http1.channelHandlerContext();
            vertx.pipeline().addBefore(vertx.name(), null, new LateUpgradeFilter());
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof HttpRequest request
                && request.headers().contains(HttpHeaderNames.UPGRADE, "h2c", true)) {
            request.headers().remove(HttpHeaderNames.UPGRADE);
        }
        context.fireChannelRead(message);
    }
}
