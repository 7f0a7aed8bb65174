package io.gantry.control.kernel.raft.transport;

import io.gantry.control.kernel.raft.disk.DurabilityGate;
import io.gantry.control.kernel.raft.election.CandidateChoice;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies a node's {@link CandidateChoice} to the vote requests that it sends and receives. */
record VoteRequests(RaftServer server, DurabilityGate gate, CandidateChoice choice) {
    private static final Logger log = LoggerFactory.getLogger(VoteRequests.class);

    /** The largest group in which a candidate and one voter are a majority. */
    private static final int MAX_PEERS_FOR_ONE_VOTE = 3;

    RequestVoteReplyProto receivePreVote(RequestVoteRequestProto request) throws IOException {
        RequestVoteReplyProto reply = gate.vote(server, request);
        String candidate = request.getServerRequest().getRequestorId().toStringUtf8();
        DivisionInfo node = division(request).getInfo();
        return grantedOnlyIf(
                reply,
                () ->
                        choice.tryGrantPreVote(
                                request.getCandidateTerm(), candidate, node::isCandidate));
    }

    /**
     * Cancels the call when the election ends. A former candidate answers no candidate or leader
     * until its calls have returned, and Ratis would let it wait for a silent node.
     */
    RequestVoteReplyProto send(
            RequestVoteRequestProto request, Callable<RequestVoteReplyProto> call)
            throws IOException {
        long term = request.getCandidateTerm();
        RaftServer.Division division = division(request);
        DivisionInfo node = division.getInfo();
        if (!request.getPreVote()) {
            choice.electionStarted(term);
        }
        BooleanSupplier needed =
                () -> node.isAlive() && node.isCandidate() && node.getCurrentTerm() == term;
        RequestVoteReplyProto reply =
                gate.campaign(_ -> CancellableCall.run(call, needed), request);
        boolean decisive =
                division.getRaftConf().getAllPeers().size() <= MAX_PEERS_FOR_ONE_VOTE
                        && reply.getTerm() <= term;
        return request.getPreVote()
                ? grantedOnlyIf(reply, () -> choice.tryCountPreVote(term, decisive))
                : reply;
    }

    private RaftServer.Division division(RequestVoteRequestProto request) throws IOException {
        return server.getDivision(
                ProtoUtils.toRaftGroupId(request.getServerRequest().getRaftGroupId()));
    }

    private static RequestVoteReplyProto grantedOnlyIf(
            RequestVoteReplyProto reply, BooleanSupplier allowed) {
        if (!reply.getServerReply().getSuccess() || allowed.getAsBoolean()) {
            return reply;
        }
        log.atInfo()
                .addKeyValue("candidate", reply.getServerReply().getRequestorId().toStringUtf8())
                .log("pre-vote rejected in favor of another candidate");
        return reply.toBuilder()
                .setServerReply(reply.getServerReply().toBuilder().setSuccess(false))
                .build();
    }
}
