package io.gantry.control.kernel.raft.transport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.io.CorruptedFileException;
import org.apache.ratis.netty.NettyConfigKeys;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.netty.NettyProtos.RaftNettyServerReplyProto;
import org.apache.ratis.proto.netty.NettyProtos.RaftNettyServerRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.SupportedRpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpcWithProxy;
import org.apache.ratis.thirdparty.io.netty.bootstrap.ServerBootstrap;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelFuture;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInitializer;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.NettyUtils;
import org.jspecify.annotations.Nullable;

/**
 * Listens on the Raft port and makes Ratis' calls to other servers. It has the wire format of Ratis' Netty transport,
 * which offers no way to add TLS.
 */
public final class RaftTransport extends RaftServerRpcWithProxy<PeerConnection, PeerConnections> {
    private static final Duration SNAPSHOT_RETRY_DELAY = Duration.ofMillis(250);

    private final RaftServer server;
    private final ChannelTls tls;
    private final InetSocketAddress address;
    private final EventLoopGroup acceptor;
    private final EventLoopGroup loops;
    private final ExecutorService handlers;
    private final PendingPreVotes preVotes;
    private final Supplier<Duration> voteTimeout;
    private volatile @Nullable Channel listener;

    public RaftTransport(RaftServer server, ChannelTls tls, PeerConnections outgoing, Supplier<Duration> voteTimeout) {
        super(server::getId, _ -> outgoing);
        this.server = server;
        this.tls = tls;
        this.voteTimeout = voteTimeout;
        this.address = new InetSocketAddress(
                NettyConfigKeys.Server.host(server.getProperties()),
                NettyConfigKeys.Server.port(server.getProperties()));
        this.acceptor = NettyUtils.newEventLoopGroup("raft-accept-" + address.getPort(), 1, true);
        this.loops = RpcChannels.newEventLoops("raft-in-" + address.getPort(), 0);
        // Not virtual threads, on which heartbeats would queue behind API requests.
        this.handlers = Executors.newCachedThreadPool(Thread.ofPlatform()
                .daemon()
                .name("raft-rpc-" + address.getPort() + '-', 0)
                .factory());
        this.preVotes = new PendingPreVotes(server::requestVote, handlers);
    }

    @Override
    public SupportedRpcType getRpcType() {
        return SupportedRpcType.NETTY;
    }

    @Override
    public InetSocketAddress getInetSocketAddress() {
        return address;
    }

    @Override
    protected void startImpl() throws IOException {
        ChannelFuture bound = new ServerBootstrap()
                .group(acceptor, loops)
                .channel(NettyUtils.getServerChannelClass(loops))
                .childHandler(new Initializer())
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            closeImpl();
            throw new IOException(
                    "cannot listen on %s: %s".formatted(address, bound.cause().getMessage()), bound.cause());
        }
        listener = bound.channel();
    }

    @Override
    public void closeImpl() throws IOException {
        Channel listening = listener;
        if (listening != null) {
            var _ = listening.close().awaitUninterruptibly();
        }
        var accepting = acceptor.shutdownGracefully(0, 100, TimeUnit.MILLISECONDS);
        var serving = loops.shutdownGracefully(0, 100, TimeUnit.MILLISECONDS);
        accepting.awaitUninterruptibly(1, TimeUnit.SECONDS);
        serving.awaitUninterruptibly(1, TimeUnit.SECONDS);
        handlers.shutdown();
        try {
            var _ = handlers.awaitTermination(1, TimeUnit.SECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        super.closeImpl();
    }

    /**
     * Ratis would resend an unreadable or corrupt snapshot endlessly; it reports the former as an unchecked exception.
     * Throwing leaves the retries to {@link RestartingAppender}.
     */
    @Override
    public void handleException(RaftPeerId peer, Exception failure, boolean reconnect) {
        super.handleException(peer, failure, reconnect);
        if (failure instanceof RuntimeException unchecked) {
            throw unchecked;
        }
        if (failure instanceof CorruptedFileException corrupt) {
            throw new UncheckedIOException(corrupt);
        }
    }

    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        return call(request.getServerRequest(), message().setRequestVoteRequest(request))
                .getRequestVoteReply();
    }

    @Override
    public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) throws IOException {
        return call(request.getServerRequest(), message().setAppendEntriesRequest(request))
                .getAppendEntriesReply();
    }

    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
        try {
            return call(request.getServerRequest(), message().setInstallSnapshotRequest(request))
                    .getInstallSnapshotReply();
        } catch (IOException failed) {
            // Ratis retries without a pause, which would occupy a core while a follower is down.
            try {
                Thread.sleep(SNAPSHOT_RETRY_DELAY);
            } catch (InterruptedException stopping) {
                Thread.currentThread().interrupt();
                throw IOUtils.toInterruptedIOException("sending a snapshot", stopping);
            }
            throw failed;
        }
    }

    @Override
    public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
            throws IOException {
        return call(request.getServerRequest(), message().setStartLeaderElectionRequest(request))
                .getStartLeaderElectionReply();
    }

    private static RaftNettyServerRequestProto.Builder message() {
        return RaftNettyServerRequestProto.newBuilder();
    }

    private RaftNettyServerReplyProto call(RaftRpcRequestProto header, RaftNettyServerRequestProto.Builder request)
            throws IOException {
        RaftPeerId peer = RaftPeerId.valueOf(header.getReplyId());
        Duration timeout = RpcChannels.RPC_TIMEOUT.plusMillis(header.getTimeoutMs());
        if (request.hasRequestVoteRequest()) {
            timeout = Collections.max(List.of(timeout, voteTimeout.get()));
        }
        try {
            return getProxies()
                    .to(peer)
                    .send(header.getCallId(), request.build(), timeout)
                    .get();
        } catch (ExecutionException failed) {
            throw IOUtils.toIOException(failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw IOUtils.toInterruptedIOException("calling " + peer, interrupted);
        }
    }

    private final class Initializer extends ChannelInitializer<Channel> {
        @Override
        protected void initChannel(Channel channel) {
            tls.initServer(channel);
            RpcChannels.addCodec(channel, RaftNettyServerRequestProto.getDefaultInstance());
            channel.pipeline().addLast(new RpcHandler(server, tls, handlers, preVotes));
        }
    }
}
