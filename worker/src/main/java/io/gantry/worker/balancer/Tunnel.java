package io.gantry.worker.balancer;

import io.gantry.common.traffic.TrafficCounts.Counter;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Relays bytes between two sockets. Back-pressure stops the channel's reads instead of pausing the
 * stream, so that the end of input cannot overtake queued data.
 */
final class Tunnel implements Balancer.Timed, Upstream.User {
    private static final class End {
        final NetSocket socket;
        final Channel channel;
        Future<Void> lastWrite = Future.succeededFuture();

        End(NetSocket socket, Channel channel) {
            this.socket = socket;
            this.channel = channel;
        }

        void setReading(boolean reading) {
            channel.config().setAutoRead(reading);
        }

        /** Closes once all output is written. */
        void close() {
            lastWrite.onComplete(
                    _ -> {
                        var _ = channel.close();
                    });
        }
    }

    private final Balancer balancer;
    private final TargetGroup group;
    private final LongSupplier idleMillis;
    private final boolean halfClose;
    private final List<End> ends = new ArrayList<>(2);

    /** What the first socket did before the second was attached. */
    private final List<Runnable> pending = new ArrayList<>();

    private @Nullable Upstream target;
    private long activeMillis = Balancer.nowMillis();
    private int outputsShutDown;

    private boolean finished;

    /** With {@code halfClose}, one direction goes on after the other has ended; not for TLS. */
    Tunnel(Balancer balancer, TargetGroup group, LongSupplier idleMillis, boolean halfClose) {
        this.balancer = balancer;
        this.group = group;
        this.idleMillis = idleMillis;
        this.halfClose = halfClose;
        balancer.timed.add(this);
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

    void attach(NetSocket socket) {
        attach(socket, ((NetSocketInternal) socket).channelHandlerContext().channel());
    }

    /** Adds one of the two sockets; the second starts the relay. */
    void attach(NetSocket socket, Channel channel) {
        if (finished) {
            Sockets.abort(channel);
            return;
        }
        var own = new End(socket, channel);
        int peer = 1 - ends.size();
        ends.add(own);
        socket.exceptionHandler(Sockets::logFailure);
        socket.handler(data -> whenAttached(() -> write(own, ends.get(peer), data)));
        // In a later turn of the event loop, after the data that was read before the close.
        var _ =
                channel.closeFuture()
                        .addListener(
                                _ ->
                                        channel.eventLoop()
                                                .execute(
                                                        () ->
                                                                whenAttached(
                                                                        () ->
                                                                                onClosed(
                                                                                        ends.get(
                                                                                                peer)))));
        if (halfClose) {
            channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
            ((NetSocketInternal) socket)
                    .eventHandler(
                            event -> {
                                if (event instanceof ChannelInputShutdownEvent) {
                                    whenAttached(() -> shutDownOutput(ends.get(peer)));
                                }
                            });
        }
        ends.getFirst().setReading(ends.size() == 2);
        if (ends.size() == 2) {
            pending.forEach(Runnable::run);
            pending.clear();
        }
    }

    private void whenAttached(Runnable action) {
        if (ends.size() == 2) {
            action.run();
        } else {
            pending.add(action);
        }
    }

    private void write(End from, End to, Buffer data) {
        activeMillis = Balancer.nowMillis();
        group.traffic().add(Counter.BYTES, data.length());
        to.lastWrite = to.socket.write(data);
        if (to.channel.isOpen() && to.socket.writeQueueFull()) {
            from.setReading(false);
            to.socket.drainHandler(_ -> from.setReading(true));
        }
    }

    private void onClosed(End peer) {
        if (peer.channel.isOpen()) {
            peer.close();
        } else {
            finish();
        }
    }

    private void shutDownOutput(End end) {
        end.lastWrite.onComplete(
                written -> {
                    if (written.failed() || ++outputsShutDown == 2) {
                        end.close();
                    } else {
                        var _ = ((DuplexChannel) end.channel).shutdownOutput();
                    }
                });
    }

    @Override
    public void checkTimeout(long nowMillis) {
        if (nowMillis - activeMillis >= idleMillis.getAsLong()) {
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
        balancer.timed.remove(this);
        use(null);
    }
}
