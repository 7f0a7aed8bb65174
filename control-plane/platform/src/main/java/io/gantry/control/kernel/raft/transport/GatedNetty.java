package io.gantry.control.kernel.raft.transport;

import static io.gantry.control.kernel.raft.transport.Proxies.invoke;
import static io.gantry.control.kernel.raft.transport.Proxies.proxy;

import io.gantry.control.kernel.raft.disk.DurabilityGate;
import io.gantry.control.kernel.raft.election.ElectionTimeouts;
import io.gantry.control.kernel.raft.election.LeaderContact;
import java.lang.reflect.Method;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.Callable;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.exceptions.AlreadyClosedException;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.rpc.SupportedRpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.jspecify.annotations.Nullable;

/**
 * A {@link RaftTransport} with a {@link DurabilityGate} on both of its sides. Ratis makes it by its name, and finds the
 * node's {@link Factory} among the parameters.
 */
public final class GatedNetty implements RpcType {
    private static final String FACTORY = "factory";

    @Override
    public String name() {
        return GatedNetty.class.getName();
    }

    @Override
    public ServerFactory newFactory(Parameters parameters) {
        return parameters.getNonNull(FACTORY, Factory.class);
    }

    /** Creates the transport and the log appenders of one node. */
    public record Factory(
            ChannelTls tls,
            PeerConnections outgoing,
            DurabilityGate gate,
            CommitNotices notices,
            ElectionTimeouts timeouts,
            LeaderContact contact)
            implements ServerFactory {

        public Parameters parameters() {
            var parameters = new Parameters();
            parameters.put(FACTORY, this, Factory.class);
            return parameters;
        }

        @Override
        public SupportedRpcType getRpcType() {
            return SupportedRpcType.NETTY;
        }

        @Override
        public LogAppender newLogAppender(RaftServer.Division division, LeaderState leader, FollowerInfo follower) {
            if (division.getRaftConf().getPeer(follower.getId()) == null) {
                // Ratis backdates a new node's last response by the leader's upper timeout, which
                // can exceed the time that the node is given to respond.
                follower.updateLastRpcResponseTime();
            }
            // CommitNotices drops stopped appenders, so each replacement is registered.
            return RestartingAppender.create(
                    withLostReplies(leader),
                    state -> notices.with(ServerFactory.super.newLogAppender(withOwnLock(division), state, follower)));
        }

        @Override
        public RaftServerRpc newRaftServerRpc(RaftServer server) {
            RaftServer gated = wrap(RaftServer.class, server, request -> receive(server, request));
            RaftServerRpc others = new RaftTransport(gated, tls, outgoing, timeouts::voteTimeout);
            return wrap(RaftServerRpc.class, others, request -> send(server, others, request));
        }

        private @Nullable Object receive(RaftServer server, Object request) throws Exception {
            return switch (request) {
                case RequestVoteRequestProto vote -> votes(server).receive(vote);
                case AppendEntriesRequestProto entries ->
                    contact.serveLeader(
                            entries.getLeaderTerm(),
                            () -> gate.append(server, withinSent(entries)),
                            reply -> reply.getResult() != AppendResult.NOT_LEADER);
                case RaftClientRequest _ -> {
                    notices.requested();
                    yield null;
                }
                case InstallSnapshotRequestProto snapshot ->
                    contact.serveLeader(
                            snapshot.getLeaderTerm(),
                            () -> gate.install(server, snapshot),
                            reply -> reply.getResult() != InstallSnapshotResult.NOT_LEADER);
                default -> null;
            };
        }

        private VoteRequests votes(RaftServer server) {
            return new VoteRequests(server, gate, timeouts, contact);
        }

        private @Nullable Object send(RaftServer server, RaftServerRpc others, Object request) throws Exception {
            return switch (request) {
                case RequestVoteRequestProto vote ->
                    votes(server).send(vote, () -> reconnecting(() -> others.requestVote(vote)));
                case AppendEntriesRequestProto entries -> reconnecting(() -> others.appendEntries(entries));
                default -> null;
            };
        }
    }

    /**
     * A leader that steps down holds the lock of its division while it waits up to five seconds for its appenders to
     * end; one that has just heard of the new term waits for that lock, and so does the new leader. All that appenders
     * do under it is to queue an event or to read the term.
     */
    private static RaftServer.Division withOwnLock(RaftServer.Division division) {
        return wrap(RaftServer.Division.class, division, _ -> null);
    }

    /**
     * Ratis learns what a follower has only from its reply to new entries. If that reply times out, an idle group would
     * never finish adding the follower or handing over to it. So any success counts too, for entries that both know to
     * be committed.
     */
    private static LeaderState withLostReplies(LeaderState leader) {
        return proxy(LeaderState.class, (_, method, arguments) -> {
            if (method.getName().equals("onAppendEntriesReply")
                    && arguments[0] instanceof LogAppender appender
                    && arguments[1] instanceof AppendEntriesReplyProto reply
                    && reply.getResult() == AppendResult.SUCCESS) {
                FollowerInfo follower = appender.getFollower();
                long committed = Math.min(
                        reply.getFollowerCommit(), appender.getRaftLog().getLastCommittedIndex());
                if (follower.updateMatchIndex(Math.min(committed, follower.getNextIndex() - 1))) {
                    leader.onFollowerSuccessAppendEntries(follower);
                }
            }
            return invoke(leader, method, arguments);
        });
    }

    /**
     * A follower may commit only what it is known to share with the leader (Raft, figure 2). Where a request names no
     * previous entry, Ratis 3.3.1 counts one too many: a heartbeat would commit the first entry of a deposed leader,
     * and the true one would be refused from then on.
     */
    private static AppendEntriesRequestProto withinSent(AppendEntriesRequestProto request) {
        if (request.hasPreviousLog()) {
            return request;
        }
        long shared = Math.min(request.getLeaderCommit(), request.getEntriesCount() - 1L);
        return request.toBuilder().setLeaderCommit(shared).build();
    }

    /**
     * Ratis finds out that a node has been restarted when it next asks it something, and then lets that be in vain: a
     * vote would be missing until the next election. The timeout of an abandoned pre-vote closes the connection too,
     * while the request that repeats it waits.
     */
    private static <T> T reconnecting(Callable<T> request) throws Exception {
        try {
            return request.call();
        } catch (ClosedChannelException | AlreadyClosedException restarted) {
            return request.call();
        }
    }

    private interface Gated {
        /** The answer; null if the gate has nothing to do with such a request. */
        @Nullable Object answer(Object request) throws Exception;
    }

    private static <T> T wrap(Class<T> type, T inner, Gated gated) {
        return proxy(type, (Object _, Method method, Object @Nullable [] arguments) -> {
            Object answer = arguments != null && arguments.length == 1 ? gated.answer(arguments[0]) : null;
            return answer != null ? answer : invoke(inner, method, arguments);
        });
    }
}
