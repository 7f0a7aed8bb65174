package io.gantry.control.kernel.raft.transport;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.netty.NettyRpcProxy;
import org.apache.ratis.proto.netty.NettyProtos.RaftNettyServerReplyProto;
import org.apache.ratis.proto.netty.NettyProtos.RaftNettyServerRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.exceptions.AlreadyClosedException;
import org.apache.ratis.protocol.exceptions.TimeoutIOException;
import org.apache.ratis.thirdparty.io.netty.bootstrap.Bootstrap;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelFuture;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInitializer;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.SimpleChannelInboundHandler;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.NettyUtils;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/** One connection to a peer's Raft port. The peer answers requests in their order. */
@SuppressWarnings("FutureReturnValueIgnored") // Netty reports failures to the pipeline.
public final class PeerConnection implements Closeable {
    private record Call(long id, CompletableFuture<RaftNettyServerReplyProto> reply) {}

    private final RaftPeer peer;
    private final ChannelTls tls;
    private final Channel channel;

    /** The channel itself closes later, on its event loop. */
    private volatile boolean closed;

    /** Used on the channel's event loop only. */
    private final Deque<Call> pending = new ArrayDeque<>();

    /** Blocks until TCP is connected; requests then wait for the TLS handshake. */
    PeerConnection(RaftPeer peer, EventLoopGroup loops, ChannelTls tls) throws IOException {
        this.peer = peer;
        this.tls = tls;
        var address = PeerAddresses.SYSTEM.resolve(peer.getAddress(), RpcChannels.RPC_TIMEOUT);
        ChannelFuture connecting = new Bootstrap()
                .group(loops)
                .channel(NettyUtils.getSocketChannelClass(loops))
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) RpcChannels.RPC_TIMEOUT.toMillis())
                .handler(new Initializer())
                .connect(address);
        channel = connecting.channel();
        try {
            connecting.await();
        } catch (InterruptedException interrupted) {
            channel.close();
            Thread.currentThread().interrupt();
            throw IOUtils.toInterruptedIOException("connecting to " + peer, interrupted);
        }
        if (!connecting.isSuccess()) {
            throw IOUtils.asIOException(connecting.cause());
        }
    }

    /** False once the connection has ended, or the TLS mode forbids it. */
    boolean isUsable() {
        return !closed && channel.isActive() && tls.allows(channel);
    }

    boolean matchesMode() {
        return tls.matchesMode(channel);
    }

    /** Whether the TLS handshake, if any, succeeds. A failure or timeout closes the connection. */
    boolean awaitHandshake() {
        SslHandler handler = channel.pipeline().get(SslHandler.class);
        return handler == null
                ? isUsable()
                : handler.handshakeFuture().awaitUninterruptibly().isSuccess();
    }

    /**
     * Completes with the reply, or with an {@link IOException} of the peer or the connection. A timeout closes the
     * connection, even if the caller no longer waits: Ratis interrupts a vote request long before its timeout, and a
     * candidate must not keep a silent connection.
     */
    public CompletableFuture<RaftNettyServerReplyProto> send(
            long callId, RaftNettyServerRequestProto request, Duration timeout) {
        var call = new Call(callId, new CompletableFuture<>());
        try {
            channel.eventLoop().execute(() -> write(call, request));
        } catch (RejectedExecutionException stopped) {
            call.reply().completeExceptionally(closed(stopped));
        }
        return call.reply()
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionallyCompose(failure -> closeOnTimeout(failure, timeout));
    }

    private <T> CompletableFuture<T> closeOnTimeout(Throwable failure, Duration timeout) {
        if (!(failure instanceof TimeoutException)) {
            return CompletableFuture.failedFuture(failure);
        }
        close();
        return CompletableFuture.failedFuture(new TimeoutIOException(
                "%s did not reply in %d ms".formatted(peer.getId(), timeout.toMillis()), failure));
    }

    private void write(Call call, RaftNettyServerRequestProto request) {
        if (!channel.isActive()) {
            call.reply().completeExceptionally(closed(null));
            return;
        }
        pending.add(call);
        channel.writeAndFlush(request).addListener(written -> {
            if (!written.isSuccess()) {
                failPending(written.cause());
                channel.close();
            }
        });
    }

    private void receive(RaftNettyServerReplyProto reply) {
        long id = NettyRpcProxy.getCallId(reply);
        // Ratis' own server sends no reply to a request that fails with an unchecked exception.
        while (!pending.isEmpty() && pending.element().id() != id) {
            pending.remove().reply().completeExceptionally(new IOException(peer + " did not reply"));
        }
        Call call = pending.element();
        if (reply.hasExceptionReply()) {
            call.reply().completeExceptionally((IOException)
                    ProtoUtils.toObject(reply.getExceptionReply().getException()));
        } else {
            call.reply().complete(reply);
        }
        pending.remove(call);
    }

    private void failPending(@Nullable Throwable cause) {
        while (!pending.isEmpty()) {
            pending.remove().reply().completeExceptionally(closed(cause));
        }
    }

    private AlreadyClosedException closed(@Nullable Throwable cause) {
        String reason = cause == null ? "" : ": " + cause;
        return new AlreadyClosedException("connection to " + peer + " is closed" + reason, cause);
    }

    @Override
    public void close() {
        closed = true;
        channel.close();
    }

    private final class Initializer extends ChannelInitializer<Channel> {
        @Override
        protected void initChannel(Channel created) {
            tls.initClient(created);
            RpcChannels.addCodec(created, RaftNettyServerReplyProto.getDefaultInstance());
            created.pipeline().addLast(new ReplyHandler());
        }
    }

    private final class ReplyHandler extends SimpleChannelInboundHandler<RaftNettyServerReplyProto> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, RaftNettyServerReplyProto reply) {
            receive(reply);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            failPending(null);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            failPending(cause);
            context.close();
        }
    }
}
