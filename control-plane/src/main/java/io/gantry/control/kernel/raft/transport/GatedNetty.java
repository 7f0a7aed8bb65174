package io.gantry.control.kernel.raft.transport;

import io.gantry.control.kernel.raft.disk.DurabilityGate;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.Callable;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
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
 * A {@link RaftTransport} with a {@link DurabilityGate} on both of its sides. Ratis makes it by its
 * name, and finds the gate among the parameters, with those who tell followers of commits.
 */
public final class GatedNetty implements RpcType {
    private static final String GATE = "gate";
    private static final String NOTICES = "notices";
    private static final String TLS = "tls";
    private static final String OUTGOING = "outgoing";

    public static Parameters parameters(
            DurabilityGate gate, CommitNotices notices, ChannelTls tls, PeerConnections outgoing) {
        var parameters = new Parameters();
        parameters.put(TLS, tls, ChannelTls.class);
        parameters.put(OUTGOING, outgoing, PeerConnections.class);
        parameters.put(GATE, gate, DurabilityGate.class);
        parameters.put(NOTICES, notices, CommitNotices.class);
        return parameters;
    }

    @Override
    public String name() {
        return GatedNetty.class.getName();
    }

    @Override
    public ServerFactory newFactory(Parameters parameters) {
        return new Factory(
                parameters.getNonNull(TLS, ChannelTls.class),
                parameters.getNonNull(OUTGOING, PeerConnections.class),
                parameters.getNonNull(GATE, DurabilityGate.class),
                parameters.getNonNull(NOTICES, CommitNotices.class));
    }

    private record Factory(
            ChannelTls tls, PeerConnections outgoing, DurabilityGate gate, CommitNotices notices)
            implements ServerFactory {
        @Override
        public SupportedRpcType getRpcType() {
            return SupportedRpcType.NETTY;
        }

        @Override
        public LogAppender newLogAppender(
                RaftServer.Division division, LeaderState leader, FollowerInfo follower) {
            return notices.with(
                    ServerFactory.super.newLogAppender(withOwnLock(division), leader, follower));
        }

        @Override
        public RaftServerRpc newRaftServerRpc(RaftServer server) {
            RaftServer gated =
                    wrap(
                            RaftServer.class,
                            server,
                            request ->
                                    switch (request) {
                                        case RequestVoteRequestProto vote ->
                                                gate.vote(server, vote);
                                        case AppendEntriesRequestProto entries ->
                                                gate.append(server, withinSent(entries));
                                        case InstallSnapshotRequestProto snapshot ->
                                                gate.install(server, snapshot);
                                        default -> null;
                                    });
            RaftServerRpc others = new RaftTransport(gated, tls, outgoing);
            return wrap(
                    RaftServerRpc.class,
                    others,
                    request ->
                            switch (request) {
                                case RequestVoteRequestProto vote ->
                                        reconnecting(() -> gate.campaign(others, vote));
                                case AppendEntriesRequestProto entries ->
                                        reconnecting(() -> others.appendEntries(entries));
                                default -> null;
                            });
        }
    }

    /**
     * A leader that steps down holds the lock of its division while it waits up to five seconds for
     * its appenders to end; one that has just heard of the new term waits for that lock, and so
     * does the new leader. All that appenders do under it is to queue an event or to read the term.
     */
    private static RaftServer.Division withOwnLock(RaftServer.Division division) {
        return wrap(RaftServer.Division.class, division, _ -> null);
    }

    /**
     * A follower may commit only what it is known to share with the leader (Raft, figure 2). Where
     * a request names no previous entry, Ratis 3.3.0 counts one too many: a heartbeat would commit
     * the first entry of a deposed leader, and the true one would be refused from then on.
     */
    private static AppendEntriesRequestProto withinSent(AppendEntriesRequestProto request) {
        if (request.hasPreviousLog()) {
            return request;
        }
        long shared = Math.min(request.getLeaderCommit(), request.getEntriesCount() - 1L);
        return request.toBuilder().setLeaderCommit(shared).build();
    }

    /**
     * Ratis finds out that a node has been restarted when it next asks it something, and then lets
     * that be in vain: a vote would be missing until the next election.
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
        InvocationHandler handler =
                (Object _, Method method, Object @Nullable [] arguments) -> {
                    boolean single = arguments != null && arguments.length == 1;
                    Object answer = single ? gated.answer(arguments[0]) : null;
                    if (answer != null) {
                        return answer;
                    }
                    try {
                        return method.invoke(inner, arguments);
                    } catch (InvocationTargetException failed) {
                        throw failed.getCause();
                    }
                };
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
