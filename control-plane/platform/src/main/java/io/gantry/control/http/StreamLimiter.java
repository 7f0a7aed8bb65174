package io.gantry.control.http;

import io.gantry.common.wire.HttpReply;
import io.gantry.control.http.ConnectionLimiter.Holder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AttributeKey;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Limits each stream of one HTTP/2 connection as if it were a connection of its own. Runs on the connection's event
 * loop. The static methods do nothing for a request in HTTP/1.
 */
// Netty reports a failed write to the pipeline, where Vert.x handles it.
@SuppressWarnings("FutureReturnValueIgnored")
final class StreamLimiter extends Http2ConnectionAdapter {
    private static final AttributeKey<StreamLimiter> KEY = AttributeKey.valueOf("gantry.streams");

    private final ChannelHandlerContext context;
    private final Http2ConnectionHandler codec;
    private final HttpLimits limits;
    private final AtomicInteger connections;
    private final BufferBudget<Holder> budget;
    private final Map<Integer, Meter> meters = new HashMap<>();
    private int countedStreams;

    /** Attaches itself to the connection whose codec has this context. */
    StreamLimiter(
            ChannelHandlerContext context, HttpLimits limits, AtomicInteger connections, BufferBudget<Holder> budget) {
        this.context = context;
        this.codec = (Http2ConnectionHandler) context.handler();
        this.limits = limits;
        this.connections = connections;
        this.budget = budget;
        context.channel().attr(KEY).set(this);
        codec.connection().addListener(this);
        codec.decoder().frameListener(new DataCounter());
    }

    /** Meters a new request. Returns false if it was rejected instead. */
    static boolean admit(HttpServerRequest request) {
        StreamLimiter limiter = of(request);
        return limiter == null || limiter.open(request);
    }

    static void exemptBody(HttpServerRequest request) {
        Meter meter = meterOf(request);
        if (meter != null) {
            meter.exempt = true;
            meter.stopReceiving();
        }
    }

    /** Reports that a frame of an exempt body has left the queue of Vert.x. */
    static void frameRead(HttpServerRequest request) {
        Meter meter = meterOf(request);
        if (meter != null) {
            meter.queuedFrames = Math.max(0, meter.queuedFrames - 1);
            meter.charge();
        }
    }

    /** Counts bytes of a response while they wait for the client's flow-control window. */
    static Future<Void> sending(HttpServerRequest request, int bytes, Future<Void> write) {
        Meter meter = meterOf(request);
        if (meter == null || write.isComplete()) {
            return write;
        }
        meter.addUnsent(bytes);
        return write.onComplete(_ -> meter.addUnsent(-bytes));
    }

    /**
     * Call it just before a response ends. Netty closes a stream after its last frame is sent, when the client may have
     * connected again already. A stream that stays open counts again.
     */
    static void ending(HttpServerRequest request) {
        Meter meter = meterOf(request);
        if (meter != null) {
            meter.uncountForOneTurn();
        }
    }

    static void reset(HttpServerRequest request, Http2Error error) {
        Meter meter = meterOf(request);
        if (meter != null) {
            meter.reset(error);
        }
    }

    private static @Nullable StreamLimiter of(HttpServerRequest request) {
        return ((ConnectionBase) request.connection()).channel().attr(KEY).get();
    }

    private static @Nullable Meter meterOf(HttpServerRequest request) {
        StreamLimiter limiter = of(request);
        return limiter == null ? null : limiter.meters.get((int) request.streamId());
    }

    /** Tells the client why its connection is about to close. */
    void goAway(HttpReply error) {
        codec.goAway(
                context,
                codec.connection().remote().lastStreamCreated(),
                Http2Error.ENHANCE_YOUR_CALM.code(),
                Unpooled.wrappedBuffer(error.body()),
                context.newPromise());
        context.flush();
    }

    private boolean open(HttpServerRequest request) {
        var meter = new Meter(request);
        meters.put(meter.stream.id(), meter);
        meter.setCounted(true);
        if (countedStreams > 1 && connections.get() > limits.maxConnections()) {
            meter.reject(HttpErrors.TOO_MANY_CONNECTIONS);
            return false;
        }
        if (meter.stream.state().remoteSideOpen()) {
            meter.startReceiving();
        }
        return true;
    }

    @Override
    public void onStreamHalfClosed(Http2Stream stream) {
        Meter meter = meters.get(stream.id());
        if (meter != null && !stream.state().remoteSideOpen()) {
            meter.stopReceiving();
        }
    }

    @Override
    public void onStreamClosed(Http2Stream stream) {
        Meter meter = meters.remove(stream.id());
        if (meter != null) {
            meter.stopReceiving();
            meter.setCounted(false);
        }
    }

    private final class DataCounter extends Http2FrameListenerDecorator {
        DataCounter() {
            super(codec.decoder().frameListener());
        }

        @Override
        public int onDataRead(ChannelHandlerContext from, int id, ByteBuf data, int padding, boolean last)
                throws Http2Exception {
            if (!data.isReadable() && !last) {
                // Vert.x would queue it, and no window limits their number.
                return padding;
            }
            Meter meter = meters.get(id);
            if (meter != null) {
                meter.queuedFrames++;
                meter.addReceived(data.readableBytes());
            }
            return super.onDataRead(from, id, data, padding, last);
        }
    }

    /** Counts the bytes of one stream. */
    private final class Meter implements Holder {
        private final HttpServerRequest request;
        private final Http2Stream stream;

        /** Present while the request is counted and timed. */
        private @Nullable ScheduledFuture<?> deadline;

        private long receivedBytes;
        private long unsentBytes;

        /** The window limits the bytes of an exempt body, but not the memory that tiny frames take. */
        private long queuedFrames;

        private boolean exempt;
        private boolean counted;

        /** Present while a response waits for the client. */
        private @Nullable ScheduledFuture<?> sendDeadline;

        Meter(HttpServerRequest request) {
            this.request = request;
            this.stream = codec.connection().stream((int) request.streamId());
        }

        /** The connection itself counts for one of its streams. */
        void setCounted(boolean now) {
            if (counted != now) {
                counted = now;
                int before = Math.max(countedStreams, 1);
                countedStreams += now ? 1 : -1;
                connections.addAndGet(Math.max(countedStreams, 1) - before);
            }
        }

        void uncountForOneTurn() {
            setCounted(false);
            context.executor().execute(() -> setCounted(!isClosed()));
        }

        void startReceiving() {
            deadline = context.executor()
                    .schedule(
                            () -> reject(HttpErrors.TIMED_OUT),
                            limits.requestTimeout().toNanos(),
                            TimeUnit.NANOSECONDS);
            addReceived(request.headers().entries().stream()
                    .mapToInt(header -> header.getKey().length()
                            + header.getValue().length()
                            + ConnectionLimiter.PART_OVERHEAD_BYTES)
                    .sum());
        }

        void addReceived(int bytes) {
            if (deadline != null) {
                receivedBytes += bytes + ConnectionLimiter.PART_OVERHEAD_BYTES;
            }
            charge();
        }

        void stopReceiving() {
            if (deadline != null) {
                deadline.cancel(false);
                deadline = null;
            }
            receivedBytes = 0;
            charge();
        }

        void addUnsent(int bytes) {
            unsentBytes += bytes;
            if (sendDeadline != null && bytes < 0) {
                sendDeadline.cancel(false);
                sendDeadline = null;
            }
            if (sendDeadline == null && unsentBytes > 0) {
                sendDeadline = context.executor()
                        .schedule(() -> reset(Http2Error.CANCEL), HttpServer.IDLE_SECONDS, TimeUnit.SECONDS);
            }
            charge();
        }

        private boolean isClosed() {
            return stream.state() == Http2Stream.State.CLOSED;
        }

        private void charge() {
            long queuedBytes = exempt ? queuedFrames * ConnectionLimiter.PART_OVERHEAD_BYTES : 0;
            budget.update(this, isClosed() ? 0 : receivedBytes + queuedBytes + unsentBytes)
                    .forEach(Holder::evict);
        }

        @Override
        public void evict() {
            context.executor().execute(() -> reject(HttpErrors.EVICTED));
        }

        /** Closes the stream, after an error response unless another has begun. */
        void reject(HttpReply error) {
            if (!isClosed() && !request.response().headWritten()) {
                Responses.write(request, error);
                codec.flush(context);
            }
            reset(stream.state().localSideOpen() ? Http2Error.ENHANCE_YOUR_CALM : Http2Error.NO_ERROR);
        }

        void reset(Http2Error error) {
            if (!isClosed()) {
                codec.resetStream(context, stream.id(), error.code(), context.newPromise());
                codec.flush(context);
                // Netty would keep the stream's buffers until the client reads again.
                stream.close();
            }
        }
    }
}
