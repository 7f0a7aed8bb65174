package io.gantry.control.kernel.raft.transport;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.netty.NettyProtos.RaftNettyExceptionReplyProto;
import org.apache.ratis.proto.netty.NettyProtos.RaftNettyServerReplyProto;
import org.apache.ratis.proto.netty.NettyProtos.RaftNettyServerRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelFutureListener;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.SimpleChannelInboundHandler;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the requests of one accepted connection, in their order. Ratis' administrative requests are not served: nodes
 * make them only locally.
 *
 * <p>Connections share event loops, so a request that waits for the disk or for a commit runs on another thread.
 * Otherwise a slow disk would delay status requests and reads too.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Netty reports failures to the pipeline.
final class RpcHandler extends SimpleChannelInboundHandler<RaftNettyServerRequestProto> {
    private static final Logger log = LoggerFactory.getLogger(RpcHandler.class);

    /** Senders retry at once, each time with a new handshake. */
    private static final long REJECT_DELAY_MILLIS = 100;

    private static final AtomicLong LAST_WARNING_MINUTE = new AtomicLong();

    private interface Answer {
        void addTo(RaftNettyServerReplyProto.Builder reply) throws IOException;
    }

    private final RaftServer server;
    private final ChannelTls tls;
    private final Executor blocking;
    private final PendingPreVotes preVotes;

    /** The request that was queued last, behind which all later ones queue. Used on the event loop only. */
    private @Nullable CompletableFuture<?> last;

    RpcHandler(RaftServer server, ChannelTls tls, Executor blocking, PendingPreVotes preVotes) {
        this.server = server;
        this.tls = tls;
        this.blocking = blocking;
        this.preVotes = preVotes;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, RaftNettyServerRequestProto request) {
        if (!tls.allows(context.channel())) {
            context.close();
            return;
        }
        RaftRpcRequestProto header = header(request);
        if (!header.getReplyId().equals(server.getId().toByteString())) {
            context.executor()
                    .schedule(() -> rejectMisdirected(context, header), REJECT_DELAY_MILLIS, TimeUnit.MILLISECONDS);
            return;
        }
        if (last == null && request.getRaftClientRequest().hasStaleRead()) {
            serve(context, header, reply -> dispatch(request, reply));
            return;
        }
        CompletableFuture<?> before = last == null ? CompletableFuture.completedFuture(null) : last;
        Answer answer;
        if (request.getRequestVoteRequest().getPreVote()) {
            // Only the reply queues, so that a repeated request finds the first one in progress.
            var vote = preVotes.submit(request.getRequestVoteRequest());
            before = CompletableFuture.allOf(before, vote);
            answer = reply -> reply.setRequestVoteReply(IOUtils.getFromFuture(vote, () -> "pre-vote"));
        } else {
            answer = reply -> dispatch(request, reply);
        }
        last = before.whenCompleteAsync((_, _) -> serve(context, header, answer), blocking);
    }

    /**
     * Ratis does not validate the recipient, so a node that has taken over another's address would count twice towards
     * a quorum. Closing makes the sender resolve the name again.
     */
    private void rejectMisdirected(ChannelHandlerContext context, RaftRpcRequestProto header) {
        var cause = new IOException(
                "the address of %.64s leads to %s".formatted(header.getReplyId().toStringUtf8(), server.getId()));
        long minute = TimeUnit.MILLISECONDS.toMinutes(System.currentTimeMillis());
        if (LAST_WARNING_MINUTE.getAndSet(minute) != minute) {
            log.atWarn()
                    .addKeyValue("from", context.channel().remoteAddress())
                    .addKeyValue("cause", cause.getMessage())
                    .log("rejected a Raft request for another node");
        }
        context.writeAndFlush(RaftNettyServerReplyProto.newBuilder()
                        .setExceptionReply(failure(header, cause))
                        .build())
                .addListener(ChannelFutureListener.CLOSE);
    }

    private void serve(ChannelHandlerContext context, RaftRpcRequestProto header, Answer answer) {
        if (!context.channel().isActive()) {
            // The sender has given up; a vote for it would only cost two more fsyncs.
            return;
        }
        var reply = RaftNettyServerReplyProto.newBuilder();
        try {
            answer.addTo(reply);
        } catch (IOException failed) {
            reply.setExceptionReply(failure(header, failed));
        } catch (RuntimeException | Error failed) {
            log.atWarn().setCause(failed).log("Raft request failed");
            reply.setExceptionReply(failure(header, new IOException(failed.toString())));
        }
        context.writeAndFlush(reply.build());
    }

    /** Anyone can cause these failures, so they must not fill the log. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        log.atDebug()
                .addKeyValue("from", context.channel().remoteAddress())
                .setCause(cause)
                .log("Raft connection closed");
        context.close();
    }

    private static RaftRpcRequestProto header(RaftNettyServerRequestProto request) {
        return switch (request.getRaftNettyServerRequestCase()) {
            case APPENDENTRIESREQUEST -> request.getAppendEntriesRequest().getServerRequest();
            case REQUESTVOTEREQUEST -> request.getRequestVoteRequest().getServerRequest();
            case INSTALLSNAPSHOTREQUEST -> request.getInstallSnapshotRequest().getServerRequest();
            case STARTLEADERELECTIONREQUEST ->
                request.getStartLeaderElectionRequest().getServerRequest();
            case RAFTCLIENTREQUEST -> request.getRaftClientRequest().getRpcRequest();
            default -> throw unsupported(request);
        };
    }

    private void dispatch(RaftNettyServerRequestProto request, RaftNettyServerReplyProto.Builder reply)
            throws IOException {
        switch (request.getRaftNettyServerRequestCase()) {
            case APPENDENTRIESREQUEST ->
                reply.setAppendEntriesReply(server.appendEntries(request.getAppendEntriesRequest()));
            case REQUESTVOTEREQUEST -> reply.setRequestVoteReply(server.requestVote(request.getRequestVoteRequest()));
            case INSTALLSNAPSHOTREQUEST ->
                reply.setInstallSnapshotReply(server.installSnapshot(request.getInstallSnapshotRequest()));
            case STARTLEADERELECTIONREQUEST ->
                reply.setStartLeaderElectionReply(server.startLeaderElection(request.getStartLeaderElectionRequest()));
            case RAFTCLIENTREQUEST -> {
                RaftClientRequestProto call = request.getRaftClientRequest();
                reply.setRaftClientReply(ClientProtoUtils.toRaftClientReplyProto(
                        server.submitClientRequest(ClientProtoUtils.toRaftClientRequest(call))));
            }
            default -> throw unsupported(request);
        }
    }

    private static IllegalArgumentException unsupported(RaftNettyServerRequestProto request) {
        return new IllegalArgumentException("unsupported request " + request.getRaftNettyServerRequestCase());
    }

    private static RaftNettyExceptionReplyProto.Builder failure(RaftRpcRequestProto request, IOException cause) {
        return RaftNettyExceptionReplyProto.newBuilder()
                .setException(ProtoUtils.writeObject2ByteString(cause))
                .setRpcReply(RaftRpcReplyProto.newBuilder()
                        .setCallId(request.getCallId())
                        .setRequestorId(request.getRequestorId())
                        .setReplyId(request.getReplyId()));
    }
}
