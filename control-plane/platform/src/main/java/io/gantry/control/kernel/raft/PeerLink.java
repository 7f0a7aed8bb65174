package io.gantry.control.kernel.raft;

import io.gantry.control.kernel.log.LogUnavailable;
import io.gantry.control.kernel.raft.transport.ChannelTls;
import io.gantry.control.kernel.raft.transport.PeerConnections;
import io.gantry.control.kernel.raft.transport.RpcChannels;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.netty.NettyProtos.RaftNettyServerReplyProto;
import org.apache.ratis.proto.netty.NettyProtos.RaftNettyServerRequestProto;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.RaftException;

/**
 * One connection to each of the other nodes, made when it is first used and made anew after a failure.
 *
 * <p>The server end of {@link RaftTransport} handles the requests of a connection one after the other and blocks on
 * each until it is answered. So two concurrent requests need two links.
 */
final class PeerLink implements AutoCloseable {

    /** Connecting blocks, for long if the other machine is down. */
    private static final Executor CONNECTING = Executors.newVirtualThreadPerTaskExecutor();

    private final PeerConnections connections;
    private final Group group;
    private final ChannelTls tls;

    PeerLink(Group group, ChannelTls tls) {
        this.group = group;
        this.tls = tls;
        this.connections = new PeerConnections("raft-link-" + group.self(), tls);
    }

    /** A link to the same nodes that shares no connection with this one. */
    PeerLink newLink() {
        return new PeerLink(group, tls);
    }

    PeerConnections connections() {
        return connections;
    }

    /** The answer of {@code request.getServerId()}, or whatever went wrong on the way. */
    CompletableFuture<RaftClientReply> send(RaftClientRequest request) {
        RaftPeer peer = group.members().find(request.getServerId());
        if (peer == null) {
            return CompletableFuture.failedFuture(
                    new LogUnavailable(request.getServerId() + " is no member of the group"));
        }
        // Does nothing if the peer is known.
        connections.addRaftPeers(List.of(peer));
        return CompletableFuture.completedFuture(request).thenComposeAsync(this::call, CONNECTING);
    }

    private CompletableFuture<RaftClientReply> call(RaftClientRequest request) {
        var message = RaftNettyServerRequestProto.newBuilder()
                .setRaftClientRequest(ClientProtoUtils.toRaftClientRequestProto(request))
                .build();
        try {
            return connections
                    .to(request.getServerId())
                    .send(request.getCallId(), message, RpcChannels.RPC_TIMEOUT)
                    .thenCompose(PeerLink::toReply);
        } catch (IOException unreachable) {
            return CompletableFuture.failedFuture(unreachable);
        }
    }

    /** Fails if the node is not a leader that is ready. */
    private static CompletableFuture<RaftClientReply> toReply(RaftNettyServerReplyProto message) {
        RaftClientReply reply = ClientProtoUtils.toRaftClientReply(message.getRaftClientReply());
        RaftException rejected = reply.getNotLeaderException() != null
                ? reply.getNotLeaderException()
                : reply.getLeaderNotReadyException();
        return rejected == null ? CompletableFuture.completedFuture(reply) : CompletableFuture.failedFuture(rejected);
    }

    /** Closes the connection to a node that did not answer; requests on it fail. */
    void reset(RaftPeerId peer) {
        CONNECTING.execute(() -> connections.resetProxy(peer));
    }

    @Override
    public void close() {
        connections.close();
    }
}
