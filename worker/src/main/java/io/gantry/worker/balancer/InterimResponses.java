package io.gantry.worker.balancer;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpVersion;
import java.util.Locale;

/**
 * Relays the statuses 102 to 199. Vert.x drops all but 103, so they pass it as 103, with their own status in a header.
 */
final class InterimResponses {
    private static final String STATUS = "gantry-interim-status";

    private InterimResponses() {}

    /** Prepares a new connection to a target. */
    static void install(Channel channel) {
        Http2ConnectionHandler http2 = channel.pipeline().get(Http2ConnectionHandler.class);
        if (http2 != null) {
            http2.decoder().frameListener(new Http2Marker(http2.decoder().frameListener()));
        } else if (channel.isOpen()) {
            Sockets.addBelowVertx(channel, new Http1Marker());
        }
    }

    /** Drops the response if the client cannot take it, now or in its version. */
    static void relay(Exchange exchange, MultiMap marked) {
        exchange.touch();
        if (exchange.isFinished()
                || exchange.request.version() == HttpVersion.HTTP_1_0
                || exchange.response.headWritten()) {
            return;
        }
        Channel channel = Sockets.channel(exchange.client.connection);
        if (!channel.isWritable()) {
            return;
        }
        String status = marked.get(STATUS);
        MultiMap headers = MultiMap.caseInsensitiveMultiMap();
        try {
            ForwardedHeaders.copy(marked.remove(STATUS).remove("content-length"), headers);
        } catch (IllegalArgumentException invalidHeader) {
            return;
        }
        ChannelHandlerContext http2 = channel.pipeline().context(Http2ConnectionHandler.class);
        if (http2 == null) {
            var _ = Sockets.writeHead(exchange.client.connection, Integer.parseInt(status), headers);
            return;
        }
        Http2Headers head = new DefaultHttp2Headers().status(status);
        headers.forEach((name, value) -> head.add(name.toLowerCase(Locale.ROOT), value));
        var _ = ((Http2ConnectionHandler) http2.handler())
                .encoder()
                .writeHeaders(http2, (int) exchange.response.streamId(), head, 0, false, http2.newPromise());
        channel.flush();
    }

    private static boolean isInterim(int status) {
        return status > 101 && status < 200;
    }

    private static final class Http1Marker extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (message instanceof HttpResponse head && isInterim(head.status().code())) {
                head.headers().setInt(STATUS, head.status().code());
                head.setStatus(HttpResponseStatus.EARLY_HINTS);
            }
            if (message instanceof HttpResponse head && !HttpUtil.isKeepAlive(head)) {
                // Vert.x hides that a response is in HTTP/1.0, where closing is the default.
                head.headers().add("connection", "close");
            }
            context.fireChannelRead(message);
        }
    }

    private static final class Http2Marker extends Http2FrameListenerDecorator {
        Http2Marker(Http2FrameListener listener) {
            super(listener);
        }

        @Override
        public void onHeadersRead(
                ChannelHandlerContext context,
                int stream,
                Http2Headers headers,
                int dependency,
                short weight,
                boolean exclusive,
                int padding,
                boolean end)
                throws Http2Exception {
            int status = headers.getInt(":status", 0);
            if (isInterim(status)) {
                headers.setInt(STATUS, status).status("103");
            }
            super.onHeadersRead(context, stream, headers, dependency, weight, exclusive, padding, end);
        }
    }
}
