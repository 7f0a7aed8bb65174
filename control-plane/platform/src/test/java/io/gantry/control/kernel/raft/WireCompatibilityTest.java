package io.gantry.control.kernel.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.net.TestPorts;
import io.gantry.common.time.Clock;
import io.gantry.control.kernel.raft.transport.ChannelTls;
import io.gantry.control.kernel.raft.transport.PeerConnections;
import io.gantry.control.kernel.raft.transport.RaftTransport;
import io.gantry.control.kernel.tls.CertificateAuthority;
import io.gantry.control.kernel.tls.NodeTls;
import io.gantry.control.kernel.tls.TlsMode;
import java.io.EOFException;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.ConnectException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.netty.NettyConfigKeys;
import org.apache.ratis.netty.NettyFactory;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Connects {@link RaftTransport} to peers, including Ratis' Netty transport, which feature level 1 uses. */
class WireCompatibilityTest {
    private final CertificateAuthority authority = CertificateAuthority.generate(Instant.now());
    private final int ourPort = TestPorts.reserve();
    private final int otherPort = TestPorts.reserve();

    @ParameterizedTest
    @EnumSource(names = {"OFF", "ACCEPT"})
    void callsWorkInBothDirections(TlsMode mode) throws Exception {
        try (RaftServerRpc ours = transport("ours", ourPort, authority, mode);
                RaftServerRpc ratis = new NettyFactory(new Parameters()).newRaftServerRpc(server("other", otherPort))) {
            ours.start();
            ratis.start();
            assertCallsWork(ours, "other", otherPort);
            assertCallsWork(ratis, "ours", ourPort);
        }
    }

    @Test
    void nothingIsSentToAServerOfAnotherAuthority() throws Exception {
        var foreign = CertificateAuthority.generate(Instant.now());
        try (RaftServerRpc ours = transport("ours", ourPort, authority, TlsMode.PREFER);
                RaftServerRpc other = transport("other", otherPort, foreign, TlsMode.ACCEPT)) {
            ours.start();
            other.start();
            assertThatThrownBy(() -> assertCallsWork(ours, "other", otherPort))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("PKIX path");
        }
    }

    @Test
    void aRequestForAnotherNodeIsRejected() throws Exception {
        try (RaftServerRpc ours = transport("ours", ourPort, authority, TlsMode.OFF);
                RaftServerRpc ratis = new NettyFactory(new Parameters()).newRaftServerRpc(server("other", otherPort))) {
            ours.start();
            ratis.start();
            assertThatThrownBy(() -> assertCallsWork(ratis, "third", ourPort))
                    .isInstanceOf(IOException.class)
                    .hasMessage("the address of third leads to ours");
        }
    }

    @Test
    void aSnapshotForANodeThatIsDownFailsAfterAPause() throws Exception {
        try (RaftServerRpc ours = transport("ours", ourPort, authority, TlsMode.OFF)) {
            ours.start();
            var down = Group.peer(new RaftConfig.Peer("down", "127.0.0.1", otherPort));
            ours.addRaftPeers(List.of(down));
            var request = InstallSnapshotRequestProto.newBuilder()
                    .setServerRequest(RaftRpcRequestProto.newBuilder()
                            .setReplyId(down.getId().toByteString()))
                    .build();
            for (int attempt = 0; attempt < 2; attempt++) {
                long start = System.nanoTime();
                assertThatThrownBy(() -> ours.installSnapshot(request)).isInstanceOf(ConnectException.class);
                assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(200));
            }
        }
    }

    private static void assertCallsWork(RaftServerRpc from, String to, int port) throws IOException {
        from.addRaftPeers(List.of(
                RaftPeer.newBuilder().setId(to).setAddress("127.0.0.1:" + port).build()));
        var header = RaftRpcRequestProto.newBuilder()
                .setReplyId(RaftPeerId.valueOf(to).toByteString())
                .setCallId(5);
        assertThat(from.requestVote(RequestVoteRequestProto.newBuilder()
                                .setServerRequest(header)
                                .build())
                        .getTerm())
                .isEqualTo(1);
        assertThat(from.appendEntries(AppendEntriesRequestProto.newBuilder()
                                .setServerRequest(header)
                                .build())
                        .getTerm())
                .isEqualTo(2);
        assertThat(from.installSnapshot(InstallSnapshotRequestProto.newBuilder()
                                .setServerRequest(header)
                                .build())
                        .getTerm())
                .isEqualTo(3);
        assertThatThrownBy(() -> from.startLeaderElection(StartLeaderElectionRequestProto.newBuilder()
                        .setServerRequest(header)
                        .build()))
                .isInstanceOf(EOFException.class)
                .hasMessage("from the server");
    }

    private static RaftServerRpc transport(String id, int port, CertificateAuthority issuer, TlsMode mode) {
        var tls = new NodeTls(id, List.of("127.0.0.1"), Clock.system());
        tls.update(issuer, mode);
        var channels = new ChannelTls(tls);
        return new RaftTransport(server(id, port), channels, new PeerConnections(id, channels), () -> Duration.ZERO);
    }

    private static RaftServer server(String id, int port) {
        var properties = new RaftProperties();
        NettyConfigKeys.Server.setHost(properties, "127.0.0.1");
        NettyConfigKeys.Server.setPort(properties, port);
        var header = RaftRpcReplyProto.newBuilder().setCallId(5).build();
        return (RaftServer) Proxy.newProxyInstance(
                RaftServer.class.getClassLoader(),
                new Class<?>[] {RaftServer.class},
                (_, method, _) -> switch (method.getName()) {
                    case "getId" -> RaftPeerId.valueOf(id);
                    case "getProperties" -> properties;
                    case "requestVote" ->
                        RequestVoteReplyProto.newBuilder()
                                .setServerReply(header)
                                .setTerm(1)
                                .build();
                    case "appendEntries" ->
                        AppendEntriesReplyProto.newBuilder()
                                .setServerReply(header)
                                .setTerm(2)
                                .build();
                    case "installSnapshot" ->
                        InstallSnapshotReplyProto.newBuilder()
                                .setServerReply(header)
                                .setTerm(3)
                                .build();
                    default -> throw new EOFException("from the server");
                });
    }
}
