package io.gantry.worker.balancer;

import io.gantry.common.traffic.TrafficCounts.Counter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelOutputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.ReferenceCountUtil;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Relays bytes, half-closes and resets between two channels, below their Vert.x connections. */
final class Tunnel implements Balancer.Timed, Upstream.User {
    private static final int SAMPLES_PER_TIMEOUT = 20;

    private final Balancer balancer;
    private final TargetGroup group;
    private final LongSupplier idleMillis;
    private final boolean halfClose;
    private final List<End> ends = new ArrayList<>(2);

    /** What the first channel did before the second was attached. */
    private final List<Consumer<End>> pending = new ArrayList<>();

    private @Nullable Upstream target;
    private long activeMillis = Balancer.nowMillis();
    private long sampledMillis = activeMillis;
    private long segments;
    private boolean countsKeepalives;
    private boolean finished;

    /** With {@code halfClose}, one direction goes on after the other has ended; not for TLS. */
    Tunnel(Balancer balancer, TargetGroup group, LongSupplier idleMillis, boolean halfClose) {
        this.balancer = balancer;
        this.group = group;
        this.idleMillis = idleMillis;
        this.halfClose = halfClose;
        balancer.track(this);
    }

    /** Lets TCP keepalive probes from either side restart the idle timeout. */
    void countKeepalives() {
        countsKeepalives = true;
    }

    /** Counts the tunnel against a target, and no longer against the previous one. */
    void use(@Nullable Upstream next) {
        if (target != null) {
            target.release(this);
        }
        target = next;
        if (next != null) {
            next.acquire(this);
        }
    }

    boolean isFinished() {
        return finished;
    }

    /** Adds one of the two channels, and removes its codecs. The second starts the relay. */
    void attach(Channel channel, String... codecs) {
        if (finished || !channel.isOpen()) {
            Sockets.abort(channel);
            abort();
            return;
        }
        var own = new End(channel);
        ends.add(own);
        // After a failed write, what the peer had sent can still be read.
        channel.config().setAutoClose(false).setOption(ChannelOption.ALLOW_HALF_CLOSURE, halfClose);
        if (countsKeepalives) {
            // Finds a vanished peer while the other sends keepalives; too rare to keep a tunnel
            // open.
            Sockets.probeAfter(channel, Duration.ofMillis(3 * idleMillis.getAsLong()));
        }
        Sockets.addBelowVertx(channel, own);
        List.of(codecs).forEach(channel.pipeline()::remove);
        ends.getFirst().channel.config().setAutoRead(ends.size() == 2);
        if (ends.size() == 2) {
            pending.forEach(action -> action.accept(own));
            pending.clear();
            channel.flush();
        }
    }

    @Override
    public void checkTimeout(long nowMillis) {
        long idle = idleMillis.getAsLong();
        if (countsKeepalives
                && (nowMillis - sampledMillis >= idle / SAMPLES_PER_TIMEOUT || nowMillis - activeMillis >= idle)) {
            long before = segments;
            segments = ends.stream()
                    .mapToLong(end -> TcpInfo.segmentsReceived(end.channel))
                    .sum();
            sampledMillis = nowMillis;
            if (segments != before) {
                activeMillis = nowMillis;
            }
        }
        if (nowMillis - activeMillis >= idle) {
            abort();
        }
    }

    @Override
    public void abort() {
        finish();
        ends.forEach(end -> Sockets.abort(end.channel));
    }

    private void finish() {
        finished = true;
        balancer.untrack(this);
        use(null);
    }

    private final class End extends ChannelInboundHandlerAdapter {
        final Channel channel;
        private boolean inputEnded;
        private boolean outputEnded;
        private boolean reset;

        End(Channel channel) {
            this.channel = channel;
        }

        private void toPeer(Consumer<End> action) {
            if (ends.size() == 2) {
                action.accept(ends.get(1 - ends.indexOf(this)));
            } else {
                pending.add(action);
            }
        }

        private void afterOutput(Runnable action) {
            var _ = channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> action.run());
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (message instanceof ByteBuf data) {
                activeMillis = Balancer.nowMillis();
                group.traffic().add(Counter.BYTES, data.readableBytes());
                // The copy needs no release if no second channel comes.
                ByteBuf kept = ends.size() == 2 ? data.retain() : Unpooled.copiedBuffer(data);
                toPeer(peer -> {
                    var _ = peer.channel.write(kept);
                });
            }
            ReferenceCountUtil.release(message);
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext context) {
            toPeer(peer -> peer.channel.flush());
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            toPeer(peer -> peer.channel.config().setAutoRead(outputEnded || channel.isWritable()));
        }

        /** Passes on no event: Vert.x would close at the start of a graceful shutdown. */
        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof ChannelInputShutdownEvent) {
                inputEnded = true;
                toPeer(peer -> peer.afterOutput(peer::shutDownOutput));
            } else if (event instanceof ChannelOutputShutdownEvent) {
                outputEnded = true;
                channelWritabilityChanged(context);
            }
            if (inputEnded && outputEnded) {
                var _ = context.close();
            }
        }

        private void shutDownOutput() {
            var _ = ((DuplexChannel) channel).shutdownOutput();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
            Sockets.logFailure(failure);
            reset = failure instanceof SocketException;
            Sockets.abort(channel);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            toPeer(peer -> {
                if (peer.channel.isOpen()) {
                    peer.afterOutput(() -> peer.close(reset));
                } else {
                    finish();
                }
            });
            context.fireChannelInactive();
        }

        private void close(boolean withReset) {
            if (withReset) {
                Sockets.reset(channel);
            } else {
                var _ = channel.close();
            }
        }
    }
}
