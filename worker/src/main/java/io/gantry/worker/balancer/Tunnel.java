package io.gantry.worker.balancer;

import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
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
    private final Balancer balancer;
    private final LongSupplier idleMillis;
    private final boolean halfClose;
    private final List<NetSocket> sockets = new ArrayList<>(2);

    /** What the first socket did before the second was attached. */
    private final List<Runnable> pending = new ArrayList<>();

    private @Nullable Upstream target;
    private long activeMillis = Balancer.nowMillis();
    private int outputsShutDown;
    private int socketsClosed;
    private boolean finished;

    /** With {@code halfClose}, one direction goes on after the other has ended; not for TLS. */
    Tunnel(Balancer balancer, LongSupplier idleMillis, boolean halfClose) {
        this.balancer = balancer;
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

    /** Adds one of the two sockets; the second starts the relay. */
    void attach(NetSocket socket) {
        if (finished) {
            socket.close();
            return;
        }
        int peer = 1 - sockets.size();
        sockets.add(socket);
        socket.exceptionHandler(_ -> abort());
        socket.handler(data -> whenAttached(() -> write(socket, sockets.get(peer), data)));
        socket.endHandler(_ -> whenAttached(() -> sockets.get(peer).close()));
        socket.closeHandler(
                _ -> {
                    if (++socketsClosed == 2) {
                        finish();
                    }
                });
        if (halfClose) {
            Sockets.channel(socket).config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
            ((NetSocketInternal) socket)
                    .eventHandler(
                            event -> {
                                if (event instanceof ChannelInputShutdownEvent) {
                                    whenAttached(() -> shutDownOutput(sockets.get(peer)));
                                }
                            });
        }
        setReading(sockets.getFirst(), sockets.size() == 2);
        if (sockets.size() == 2) {
            pending.forEach(Runnable::run);
            pending.clear();
        }
    }

    private void whenAttached(Runnable action) {
        if (sockets.size() == 2) {
            action.run();
        } else {
            pending.add(action);
        }
    }

    private void write(NetSocket from, NetSocket to, Buffer data) {
        activeMillis = Balancer.nowMillis();
        to.write(data);
        if (to.writeQueueFull()) {
            setReading(from, false);
            to.drainHandler(_ -> setReading(from, true));
        }
    }

    private static void setReading(NetSocket socket, boolean reading) {
        Sockets.channel(socket).config().setAutoRead(reading);
    }

    private void shutDownOutput(NetSocket socket) {
        socket.write(Buffer.buffer())
                .onComplete(
                        written -> {
                            if (written.failed() || ++outputsShutDown == 2) {
                                sockets.forEach(NetSocket::close);
                            } else {
                                var _ = ((DuplexChannel) Sockets.channel(socket)).shutdownOutput();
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
        sockets.forEach(socket -> Sockets.abort(Sockets.channel(socket)));
    }

    private void finish() {
        finished = true;
        balancer.timed.remove(this);
        use(null);
    }
}
