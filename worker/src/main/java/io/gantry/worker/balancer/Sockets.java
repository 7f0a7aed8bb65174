package io.gantry.worker.balancer;

import io.gantry.common.model.IpRange;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DuplexChannel;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.ssl.SslHandler;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.net.impl.ConnectionBase;
import io.vertx.core.net.impl.ShutdownEvent;
import io.vertx.core.net.impl.VertxConnection;
import java.net.InetAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import jdk.net.ExtendedSocketOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Socket operations that Vert.x's public interface lacks. */
final class Sockets {
    private static final Logger log = LoggerFactory.getLogger(Sockets.class);

    private Sockets() {}

    /** Resets and failed handshakes are routine for a balancer. */
    static void logFailure(Throwable failure) {
        log.debug("connection failed", failure);
    }

    /** The JDK writes all eight groups of an IPv6 address, and AWS does not. */
    static String text(SocketAddress peer) {
        String address = peer.hostAddress();
        return address.indexOf(':') < 0 ? address : IpRange.format(InetAddress.ofLiteral(address));
    }

    static Channel channel(HttpConnection connection) {
        return ((ConnectionBase) connection).channel();
    }

    static Channel channel(NetSocket socket) {
        return ((NetSocketInternal) socket).channelHandlerContext().channel();
    }

    /** Adds a handler that sees decoded messages before the Vert.x connection does. */
    static void addBelowVertx(Channel channel, ChannelHandler handler) {
        channel.pipeline().addBefore("handler", null, handler);
    }

    /** Runs an action after the input that has been read is handled. */
    static void afterRead(HttpConnection connection, Runnable action) {
        channel(connection).eventLoop().execute(action);
    }

    /** Writes a response without a body to an HTTP/1 client, after all earlier output. */
    static ChannelFuture writeHead(HttpConnection client, int status, MultiMap headers) {
        var head = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status));
        headers.forEach((name, value) -> head.headers().add(name, value));
        ChannelPromise written = channel(client).newPromise();
        ((VertxConnection) client).writeToChannel(head, true, written);
        return written;
    }

    /**
     * Lets a new connection to a target read header lines that end in LF alone, as CGI scripts write them. Netty's only
     * other switch for this would also apply to clients' requests.
     */
    static void acceptBareLineFeeds(HttpConnection connection, HttpClientOptions options) {
        ChannelPipeline pipeline = channel(connection).pipeline();
        ChannelHandlerContext strict = pipeline.context(HttpClientCodec.class);
        if (strict != null) {
            var config = new HttpDecoderConfig()
                    .setStrictLineParsing(false)
                    .setMaxHeaderSize(options.getMaxHeaderSize())
                    .setMaxChunkSize(options.getMaxChunkSize());
            pipeline.replace(strict.name(), strict.name(), new HttpClientCodec(config, false, false));
        }
    }

    /**
     * Delays the graceful shutdown of a connection. Vert.x closes an idle one at once, although a request may be on its
     * way.
     */
    static void delayShutdown(HttpConnection connection, Duration delay) {
        channel(connection).pipeline().addFirst(new ChannelInboundHandlerAdapter() {
            @Override
            public void userEventTriggered(ChannelHandlerContext context, Object event) {
                if (event instanceof ShutdownEvent) {
                    Runnable passOn = () -> context.fireUserEventTriggered(event);
                    var _ = context.executor().schedule(passOn, delay.toMillis(), TimeUnit.MILLISECONDS);
                } else {
                    context.fireUserEventTriggered(event);
                }
            }
        });
    }

    /** Closes at once; an orderly close would wait for output that the peer may never read. */
    static void abort(Channel channel) {
        var first = channel.pipeline().firstContext();
        if (first != null) {
            var _ = first.close();
        }
    }

    /** Sends what the socket takes of an orderly close, and waits for nothing. */
    static void closeNow(HttpConnection connection) {
        connection.close();
        abort(channel(connection));
    }

    /** Closes with a reset, which the peer cannot take for the end of the data. */
    static void reset(Channel channel) {
        if (channel.isOpen()) {
            channel.config().setOption(ChannelOption.SO_LINGER, 0);
            abort(channel);
        }
    }

    /** Ends the output and goes on reading. A close with unread input would be a reset. */
    static void shutDownOutput(Channel channel) {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        var _ = tls == null ? ((DuplexChannel) channel).shutdownOutput() : tls.closeOutbound();
    }

    /** Sends keepalive probes after this much silence. */
    static void probeAfter(Channel channel, Duration silence) {
        channel.config()
                .setOption(
                        NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE),
                        Math.clamp(silence.toSeconds(), 1, Short.MAX_VALUE));
        channel.config().setOption(ChannelOption.SO_KEEPALIVE, true);
    }
}
