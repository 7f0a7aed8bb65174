package io.gantry.control.http;

import io.gantry.common.wire.HttpReply;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.util.AttributeKey;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.impl.tcp.Http1xOrH2CHandler;
import io.vertx.core.net.impl.ConnectionBase;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of connections and the bytes that they buffer. It counts below the HTTP and WebSocket codecs,
 * because Vert.x does not report partial headers, frames or unsent responses. {@link StreamLimiter} applies the same
 * limits to the streams of HTTP/2.
 */
// Netty reports a failed write or close to the pipeline, where Vert.x handles it.
@SuppressWarnings("FutureReturnValueIgnored")
final class ConnectionLimiter {
    /** Bounds the bytes of the next message that go uncounted when one ends within a read. */
    private static final int SLICE_BYTES = 4 << 10;

    /** Smaller, so that too many headers are noticed before they have all become objects. */
    private static final int HEADER_SLICE_BYTES = 1 << 10;

    /** A header of a few bytes becomes several objects. */
    private static final int HEADER_WEIGHT = 32;

    /** The objects that hold one chunk or frame, however short it is. */
    static final int PART_OVERHEAD_BYTES = 128;

    static final int STREAMED_SLICE_BYTES = 32 << 10;
    private static final AttributeKey<Boolean> STREAMED = AttributeKey.valueOf("streamed");

    private final HttpLimits limits;
    private final BufferBudget<Holder> budget;
    private final AtomicInteger connections = new AtomicInteger();
    private final AtomicInteger webSockets = new AtomicInteger();

    /** A connection or stream that holds bytes of the budget. */
    interface Holder {
        /** Ends it; called on any thread. */
        void evict();
    }

    ConnectionLimiter(HttpLimits limits) {
        this.limits = limits;
        this.budget = new BufferBudget<>(limits.bufferBytes());
    }

    boolean acceptsWebSocket() {
        return webSockets.get() < limits.maxWebSockets();
    }

    /** Stops counting and timing the body of a request, which is streamed. */
    static void exemptBody(HttpServerRequest request) {
        if (request.version() == HttpVersion.HTTP_2) {
            StreamLimiter.exemptBody(request);
        } else {
            ((ConnectionBase) request.connection()).channel().attr(STREAMED).set(true);
        }
    }

    /** Meters a new connection, or closes it if there are too many. */
    void accept(Channel channel) {
        // After TLS, so that it counts and writes plain text.
        channel.pipeline().addLast(new Meter(channel, connections.incrementAndGet() <= limits.maxConnections()));
    }

    /** Call it once the protocol of a connection is known. */
    static void established(HttpConnection connection) {
        ChannelHandlerContext vertx = ((ConnectionBase) connection).channelHandlerContext();
        if (vertx.handler() instanceof Http2ConnectionHandler) {
            vertx.pipeline().get(Meter.class).startHttp2(vertx);
        }
    }

    private enum Phase {
        HEADERS,
        BODY,
        WEB_SOCKET,
        HTTP_2
    }

    /** Counts the bytes of one connection, on its event loop. */
    private final class Meter extends ChannelDuplexHandler implements Holder {
        private final Channel channel;
        private final boolean admitted;
        private final Http2Framing framing = new Http2Framing();
        private @Nullable StreamLimiter streams;
        private boolean detected;
        private Phase phase = Phase.HEADERS;

        /** Starts above zero, so that a connection that sends nothing times out. */
        private long receivedBytes = 1;

        private long receivingSinceNanos = System.nanoTime();
        private long chargedBytes;
        private int unanswered;
        private int headerLines;
        private boolean checkScheduled;

        Meter(Channel channel, boolean admitted) {
            this.channel = channel;
            this.admitted = admitted;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            context.fireChannelActive();
            if (admitted) {
                update();
            } else {
                reject(HttpErrors.TOO_MANY_CONNECTIONS);
            }
        }

        void startHttp2(ChannelHandlerContext codec) {
            phase = Phase.HTTP_2;
            streams = new StreamLimiter(codec, limits, connections, budget);
        }

        /** Passes on single bytes until Vert.x has chosen a codec, which then has seen no request yet. */
        private void detectProtocol(ChannelHandlerContext context, ByteBuf bytes) {
            ChannelPipeline pipeline = channel.pipeline();
            if (pipeline.get(Messages.class) == null) {
                pipeline.addBefore(pipeline.lastContext().name(), null, new Messages());
            }
            while (!detected && bytes.isReadable()) {
                context.fireChannelRead(bytes.readRetainedSlice(1));
                detected = pipeline.get(Http1xOrH2CHandler.class) == null;
            }
            UpgradeFilter.addTo(pipeline);
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            var bytes = (ByteBuf) message;
            try {
                if (!detected) {
                    detectProtocol(context, bytes);
                }
                while (bytes.isReadable() && channel.isActive()) {
                    int length = Math.min(
                            bytes.readableBytes(),
                            phase == Phase.HEADERS
                                    ? HEADER_SLICE_BYTES
                                    : isStreamed() || phase == Phase.HTTP_2 ? STREAMED_SLICE_BYTES : SLICE_BYTES);
                    if (receivedBytes == 0) {
                        receivingSinceNanos = System.nanoTime();
                    }
                    receivedBytes += phase == Phase.HEADERS ? (long) length * HEADER_WEIGHT : length;
                    context.fireChannelRead(bytes.readRetainedSlice(length));
                    if (phase == Phase.HEADERS && receivedBytes > 0) {
                        countHeaders(bytes, length);
                    }
                }
            } finally {
                bytes.release();
            }
            update();
        }

        private boolean isStreamed() {
            return phase == Phase.BODY && Objects.equals(channel.attr(STREAMED).get(), true);
        }

        /** Counts the lines in the bytes just read, which belong to unfinished headers. */
        private void countHeaders(ByteBuf bytes, int length) {
            for (int at = bytes.readerIndex() - length; at < bytes.readerIndex(); at++) {
                headerLines += bytes.getByte(at) == '\n' ? 1 : 0;
            }
            if (headerLines > HttpServer.MAX_HEADERS + 1) {
                reject(HttpErrors.reply(
                        431,
                        "RequestHeaderSectionTooLarge",
                        "A request can have at most %d headers.".formatted(HttpServer.MAX_HEADERS)));
            }
        }

        @Override
        public void flush(ChannelHandlerContext context) {
            context.flush();
            update();
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            (phase == Phase.WEB_SOCKET ? webSockets : connections).decrementAndGet();
            charge(0);
            context.fireChannelInactive();
        }

        private long unsentBytes() {
            ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
            return unsent == null ? 0 : unsent.totalPendingWriteBytes();
        }

        private void update() {
            if (isStreamed()) {
                receivedBytes = 0;
            }
            charge(channel.isActive() ? receivedBytes + unsentBytes() : 0);
            if (chargedBytes > 0 && !checkScheduled) {
                checkScheduled = true;
                channel.eventLoop().schedule(this::check, 1, TimeUnit.SECONDS);
            }
        }

        private void charge(long bytes) {
            if (bytes != chargedBytes) {
                chargedBytes = bytes;
                budget.update(this, bytes).forEach(Holder::evict);
            }
        }

        @Override
        public void evict() {
            channel.eventLoop().execute(() -> reject(HttpErrors.EVICTED));
        }

        private void check() {
            checkScheduled = false;
            update();
            boolean receiving = receivedBytes > 0
                    && phase != Phase.WEB_SOCKET
                    && channel.config().isAutoRead();
            if (receiving
                    && System.nanoTime() - receivingSinceNanos
                            > limits.requestTimeout().toNanos()) {
                reject(HttpErrors.TIMED_OUT);
            }
        }

        /** Closes the connection, after an error response unless that would corrupt another. */
        private void reject(HttpReply error) {
            ChannelHandlerContext context = channel.pipeline().context(this);
            if (context == null) {
                return;
            }
            if (streams != null) {
                streams.goAway(error);
            } else if (phase != Phase.WEB_SOCKET
                    && phase != Phase.HTTP_2
                    && unanswered == (phase == Phase.BODY ? 1 : 0)) {
                String body = new String(error.body(), StandardCharsets.US_ASCII);
                String response = "HTTP/1.1 %s\r\nconnection: close\r\ncontent-type: %s\r\ncontent-length: %d\r\n\r\n%s"
                        .formatted(
                                HttpResponseStatus.valueOf(error.status()),
                                HttpErrors.CONTENT_TYPE,
                                body.length(),
                                body);
                context.writeAndFlush(Unpooled.copiedBuffer(response, StandardCharsets.US_ASCII));
            }
            context.close();
        }

        /** Tells the meter where decoded messages end. */
        private final class Messages extends ChannelDuplexHandler {
            private @Nullable HttpResponseStatus sending;

            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
                receivedBytes += PART_OVERHEAD_BYTES;
                if (message instanceof HttpRequest) {
                    phase = Phase.BODY;
                    unanswered++;
                    channel.attr(STREAMED).set(false);
                }
                if (message instanceof LastHttpContent) {
                    phase = phase == Phase.BODY ? Phase.HEADERS : phase;
                    endMessage();
                } else if (message instanceof WebSocketFrame frame) {
                    read(frame);
                } else if (message instanceof ByteBuf frames && phase != Phase.WEB_SOCKET) {
                    read(frames);
                }
                context.fireChannelRead(message);
            }

            private boolean fragmented;

            private void read(WebSocketFrame frame) {
                // Control frames may come between the fragments of a message.
                if (!(frame instanceof PingWebSocketFrame || frame instanceof PongWebSocketFrame)) {
                    fragmented = !frame.isFinalFragment();
                }
                if (!fragmented) {
                    endMessage();
                }
            }

            /** Only HTTP/2 is still undecoded here. */
            private void read(ByteBuf frames) {
                phase = Phase.HTTP_2;
                if (framing.scan(frames)) {
                    endMessage();
                    receivingSinceNanos = System.nanoTime();
                }
                receivedBytes = framing.unfinishedBytes();
            }

            private void endMessage() {
                receivedBytes = 0;
                headerLines = 0;
                charge(unsentBytes());
            }

            @Override
            public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
                if (message instanceof HttpResponse response) {
                    sending = response.status();
                    if (HttpResponseStatus.SWITCHING_PROTOCOLS.equals(sending)) {
                        phase = Phase.WEB_SOCKET;
                        connections.decrementAndGet();
                        webSockets.incrementAndGet();
                    }
                }
                if (message instanceof LastHttpContent && !HttpResponseStatus.CONTINUE.equals(sending)) {
                    unanswered--;
                }
                context.write(message, promise);
            }
        }
    }
}
