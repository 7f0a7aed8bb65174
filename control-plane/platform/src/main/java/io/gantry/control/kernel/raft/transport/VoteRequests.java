package io.gantry.control.kernel.raft.transport;

import io.gantry.control.kernel.raft.disk.DurabilityGate;
import io.gantry.control.kernel.raft.election.CandidateChoice;
import io.gantry.control.kernel.raft.election.ElectionTimeouts;
import io.gantry.control.kernel.raft.election.LeaderContact;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.function.CheckedConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The rules that Gantry adds to the vote requests that a node sends and receives. */
record VoteRequests(RaftServer server, DurabilityGate gate, ElectionTimeouts timeouts, LeaderContact contact) {
    private static final Logger log = LoggerFactory.getLogger(VoteRequests.class);

    /** The largest group in which a candidate and one voter are a majority. */
    private static final int MAX_PEERS_FOR_ONE_VOTE = 3;

    RequestVoteReplyProto receive(RequestVoteRequestProto request) throws Exception {
        long term = request.getCandidateTerm();
        if (!request.getPreVote()) {
            return contact.serveCandidate(term, () -> gate.vote(server, request), VoteRequests::isGranted);
        }
        RequestVoteReplyProto reply = gate.vote(server, request);
        String candidate = request.getServerRequest().getRequestorId().toStringUtf8();
        DivisionInfo node = division(request).getInfo();
        if (!isGranted(reply) || contact.choice().tryGrantPreVote(term, candidate, node::isCandidate)) {
            return reply;
        }
        log.atInfo().addKeyValue("candidate", candidate).log("pre-vote rejected during this node's election");
        return reply.toBuilder()
                .setServerReply(reply.getServerReply().toBuilder().setSuccess(false))
                .build();
    }

    /**
     * Cancels the call when the election ends. A former candidate answers no candidate or leader until its calls have
     * returned, and Ratis would let it wait for a silent node.
     */
    RequestVoteReplyProto send(RequestVoteRequestProto request, Callable<RequestVoteReplyProto> call)
            throws IOException {
        long term = request.getCandidateTerm();
        RaftServer.Division division = division(request);
        Callable<RequestVoteReplyProto> vote;
        if (request.getPreVote()) {
            boolean decisive = division.getRaftConf().getAllPeers().size() <= MAX_PEERS_FOR_ONE_VOTE;
            vote = () -> requestPreVote(contact, term, decisive, call, this::sleepWithJitter);
        } else {
            contact.choice().electionStarted(term);
            vote = call;
        }
        DivisionInfo node = division.getInfo();
        BooleanSupplier needed = () -> node.isAlive() && node.isCandidate() && node.getCurrentTerm() == term;
        return gate.campaign(_ -> CancellableCall.run(vote, needed), request);
    }

    /**
     * If a granted pre-vote cannot count yet, repeats the request when the choice expires. Reported as rejected, it
     * would leave Ratis waiting for a silent node; kept, it could be out of date.
     */
    static RequestVoteReplyProto requestPreVote(
            LeaderContact contact,
            long term,
            boolean decisive,
            Callable<RequestVoteReplyProto> call,
            CheckedConsumer<Duration, InterruptedException> sleep)
            throws Exception {
        CandidateChoice choice = contact.choice();
        while (contact.allowsCampaign()) {
            RequestVoteReplyProto reply = call.call();
            if (!isGranted(reply) || reply.getTerm() > term || choice.tryCountPreVote(term, decisive)) {
                return reply;
            }
            log.info("pre-vote deferred in favor of another candidate");
            sleep.accept(choice.untilGrantExpires(term));
        }
        throw new ServerNotReadyException("another node leads or has this node's vote");
    }

    /** The choices of all nodes that granted one request expire together. */
    private void sleepWithJitter(Duration time) throws InterruptedException {
        long maxJitter = timeouts.configured().toNanos() / 2;
        Thread.sleep(time.plusNanos(ThreadLocalRandom.current().nextLong(maxJitter)));
    }

    private RaftServer.Division division(RequestVoteRequestProto request) throws IOException {
        return server.getDivision(
                ProtoUtils.toRaftGroupId(request.getServerRequest().getRaftGroupId()));
    }

    private static boolean isGranted(RequestVoteReplyProto reply) {
        return reply.getServerReply().getSuccess();
    }
}
