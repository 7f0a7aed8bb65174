package io.gantry.bench;

import io.gantry.control.kernel.raft.RaftConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.netty.NettyConfigKeys;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.rpc.SupportedRpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;

/**
 * One process of {@link RaftBench}: a node of Ratis alone, that keeps a log as ours does and makes nothing of what is
 * in it.
 */
final class RatisMember {
    private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(0, 1));

    private final ClientId client = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();
    private final Message message = Message.valueOf(RaftBench.VALUE);
    private final RaftServer server;

    private RatisMember(RaftServer server) {
        this.server = server;
    }

    /** Arguments: directory, id, and the port of the first node. */
    public static void main(String[] arguments) throws Exception {
        List<RaftPeer> peers = RaftMember.peers(Integer.parseInt(arguments[2])).stream()
                .map(RatisMember::peer)
                .toList();
        RaftPeer self = peers.stream()
                .filter(peer -> peer.getId().toString().equals(arguments[1]))
                .findFirst()
                .orElseThrow();
        try (RaftServer server = start(Path.of(arguments[0]), self, peers)) {
            Child.serve(new RatisMember(server)::answer);
        }
    }

    /** Starts a node with a directory of its own. */
    private static RaftServer start(Path directory, RaftPeer self, List<RaftPeer> peers) throws IOException {
        RaftServer server = RaftServer.newBuilder()
                .setServerId(self.getId())
                .setGroup(RaftGroup.valueOf(GROUP, peers))
                .setStateMachine(new Nothing())
                .setProperties(properties(directory, self))
                .build();
        server.start();
        return server;
    }

    private static RaftPeer peer(RaftConfig.Peer peer) {
        return RaftPeer.newBuilder()
                .setId(peer.id())
                .setAddress(peer.host() + ':' + peer.port())
                .build();
    }

    private static RaftProperties properties(Path directory, RaftPeer self) {
        var properties = new RaftProperties();
        RaftConfigKeys.Rpc.setType(properties, SupportedRpcType.NETTY);
        int port = Integer.parseInt(self.getAddress().split(":", 2)[1]);
        NettyConfigKeys.Server.setPort(properties, port);
        RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
        // Otherwise each write costs the disk another entry, which says that it is committed.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        return properties;
    }

    private String answer(List<String> words) throws Exception {
        return switch (words.getFirst()) {
            case "leads" -> String.valueOf(server.getDivision(GROUP).getInfo().isLeaderReady());
            case "writes" -> RaftMember.load(words, this::write).print();
            default -> throw new IllegalArgumentException(words.toString());
        };
    }

    private void write() throws Exception {
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(client)
                .setServerId(server.getId())
                .setGroupId(GROUP)
                .setCallId(calls.incrementAndGet())
                .setMessage(message)
                .setType(RaftClientRequest.writeRequestType())
                .build();
        server.submitClientRequestAsync(request).get();
    }

    private static final class Nothing extends BaseStateMachine {

        @Override
        public CompletableFuture<Message> applyTransaction(TransactionContext applied) {
            var entry = applied.getLogEntry();
            updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
            return CompletableFuture.completedFuture(Message.EMPTY);
        }
    }
}
