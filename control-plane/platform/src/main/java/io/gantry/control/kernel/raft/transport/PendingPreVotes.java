package io.gantry.control.kernel.raft.transport;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.util.function.CheckedFunction;

/**
 * Answers a repeated pre-vote request with the result of the one in progress. Failed pre-votes do not lengthen a
 * candidate's wait, so a slower node would otherwise always reply too late.
 */
final class PendingPreVotes {
    private final CheckedFunction<RequestVoteRequestProto, RequestVoteReplyProto, IOException> vote;

    /** Must not run tasks in the calling thread, which is updating the map. */
    private final Executor blocking;

    /** By request without its call ID. */
    private final Map<RequestVoteRequestProto, CompletableFuture<RequestVoteReplyProto>> pending =
            new ConcurrentHashMap<>();

    PendingPreVotes(
            CheckedFunction<RequestVoteRequestProto, RequestVoteReplyProto, IOException> vote, Executor blocking) {
        this.vote = vote;
        this.blocking = blocking;
    }

    CompletableFuture<RequestVoteReplyProto> submit(RequestVoteRequestProto request) {
        var header = request.getServerRequest();
        var key = request.toBuilder()
                .setServerRequest(header.toBuilder().clearCallId())
                .build();
        return pending.computeIfAbsent(key, _ -> CompletableFuture.supplyAsync(() -> decide(key), blocking))
                .thenApply(reply -> withCallId(reply, header.getCallId()));
    }

    private RequestVoteReplyProto decide(RequestVoteRequestProto request) {
        try {
            return vote.apply(request);
        } catch (IOException failed) {
            throw new CompletionException(failed);
        } finally {
            pending.remove(request);
        }
    }

    private static RequestVoteReplyProto withCallId(RequestVoteReplyProto reply, long callId) {
        return reply.toBuilder()
                .setServerReply(reply.getServerReply().toBuilder().setCallId(callId))
                .build();
    }
}
