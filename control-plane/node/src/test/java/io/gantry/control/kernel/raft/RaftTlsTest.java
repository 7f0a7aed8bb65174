package io.gantry.control.kernel.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.net.TestPorts;
import io.gantry.common.time.Await;
import io.gantry.control.kernel.raft.RaftConfig.Limits;
import io.gantry.control.kernel.raft.transport.ChannelTls;
import io.gantry.control.kernel.raft.transport.LocalHandshake;
import io.gantry.control.kernel.raft.transport.PeerConnections;
import io.gantry.control.kernel.tls.CertificateAuthority;
import io.gantry.control.kernel.tls.CertificateAuthority.Issued;
import io.gantry.control.kernel.tls.CertificateAuthority.Use;
import io.gantry.control.kernel.tls.NodeTls;
import io.gantry.control.kernel.tls.TlsMode;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.netty.NettyProtos.RaftNettyServerReplyProto;
import org.apache.ratis.proto.netty.NettyProtos.RaftNettyServerRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
@Tag("not-quick")
class RaftTlsTest {
    private static final Limits SMALL = new Limits(50_000, 64 << 20, 1_000, 1 << 19, 100, 20, 1 << 13);

    private final CertificateAuthority authority = CertificateAuthority.generate(Instant.now());

    @TempDir
    Path directory;

    @Test
    void nodesPassThroughAllModesOneByOneWhileWritesAndReadsGoOn() throws Exception {
        try (var nodes = Nodes.started(directory, 3, Limits.USUAL)) {
            nodes.node(nodes.leader()).submit(RandomCommands.found()).get(10, TimeUnit.SECONDS);
            var load = new Load(nodes, 3);
            for (TlsMode mode : List.of(
                    TlsMode.ACCEPT, TlsMode.PREFER, TlsMode.REQUIRE, TlsMode.PREFER, TlsMode.ACCEPT, TlsMode.OFF)) {
                for (int number : nodes.numbers()) {
                    nodes.tls(number).update(authority, mode);
                    for (RaftNode node : nodes.running()) {
                        node.catchUp().get(10, TimeUnit.SECONDS);
                    }
                    load.await(12);
                }
            }
            load.stop();
            assertThat(load.unknown).hasValue(0);
            assertAppliedOnce(nodes, load);
        }
    }

    @Test
    void aKilledLeaderIsReplacedAndLaterSentASnapshot() throws Exception {
        try (var nodes = requiringTls(3)) {
            int killed = nodes.leader();
            nodes.node(killed).submit(RandomCommands.found()).get(10, TimeUnit.SECONDS);
            var load = new Load(nodes, 2);
            load.await(5);
            RaftNode before = nodes.node(killed);
            nodes.crash(killed);
            long last = before.appliedIndex() + 10;
            Await.THREADS.until(
                    "the others purge what it lacks",
                    () -> nodes.numbers().stream().allMatch(number -> firstLogIndex(nodes, number) > last));
            load.stop();
            RaftNode back = nodes.start(killed);
            long applied = nodes.node(nodes.leader()).appliedIndex();
            Await.THREADS.until("it has caught up", () -> back.appliedIndex() >= applied);
            assertAppliedOnce(nodes, load);
        }
    }

    @Test
    void onlyANodeCertificateOfThisAuthorityGetsAReply() throws Exception {
        try (var nodes = requiringTls(1)) {
            int port = nodes.peer(nodes.leader()).port();
            var other = CertificateAuthority.generate(Instant.now());
            Instant longAgo = Instant.now().minus(Duration.ofDays(10));
            assertThat(repliesOverTls(port, issue(authority, Use.NODE, Instant.now())))
                    .isTrue();
            assertThat(repliesOverTls(port, null)).isFalse();
            assertThat(repliesOverTls(port, issue(other, Use.NODE, Instant.now())))
                    .isFalse();
            assertThat(repliesOverTls(port, issue(authority, Use.SERVER, Instant.now())))
                    .isFalse();
            assertThat(repliesOverTls(port, issue(authority, Use.NODE, longAgo)))
                    .isFalse();
            try (Socket plain = connect(port)) {
                assertThat(replies(plain)).isFalse();
            }
        }
    }

    @Test
    void requireClosesPlainConnectionsThatAreOpen() throws Exception {
        try (var nodes = Nodes.started(directory, 1, Limits.USUAL);
                Socket plain = connect(nodes.peer(nodes.leader()).port())) {
            for (TlsMode mode : List.of(TlsMode.OFF, TlsMode.ACCEPT, TlsMode.PREFER)) {
                nodes.tls(1).update(authority, mode);
                assertThat(replies(plain)).as("%s", mode).isTrue();
            }
            nodes.tls(1).update(authority, TlsMode.REQUIRE);
            assertThat(plain.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void connectionsThatDoNotFinishTheHandshakeAreClosed() throws Exception {
        try (var nodes = requiringTls(1);
                Socket silent = connect(nodes.peer(1).port());
                Socket stalled = connect(nodes.peer(1).port())) {
            stalled.getOutputStream().write(new byte[] {0x16, 3, 1, 1, 0});
            assertThat(silent.getInputStream().readAllBytes()).isEmpty();
            // At most an alert, and then the end; a timeout would throw.
            assertThat(stalled.getInputStream().readAllBytes().length).isLessThan(32);
        }
    }

    @Test
    void preconnectingStartsAHandshakeWithoutARequest() throws Exception {
        var tls = NodeTls.off();
        tls.update(authority, TlsMode.PREFER);
        try (var peer = new ServerSocket(TestPorts.reserve(), 1, InetAddress.getLoopbackAddress());
                var pool = new PeerConnections("test", new ChannelTls(tls))) {
            peer.setSoTimeout(30_000);
            pool.preconnect(Group.peer(new RaftConfig.Peer("n2", "127.0.0.1", peer.getLocalPort())));
            try (Socket accepted = peer.accept()) {
                assertThat(accepted.getInputStream().readNBytes(2)).containsExactly(0x16, 3);
            }
        }
    }

    @Test
    void aPlainConnectionServesUntilItsReplacementIsReady() throws Exception {
        var tls = NodeTls.off();
        try (var server = new ServerSocket(TestPorts.reserve(), 5, InetAddress.getLoopbackAddress());
                var pool = new PeerConnections("test", new ChannelTls(tls))) {
            server.setSoTimeout(30_000);
            var peer = Group.peer(new RaftConfig.Peer("n2", "127.0.0.1", server.getLocalPort()));
            pool.addRaftPeers(List.of(peer));
            var first = pool.to(peer.getId());
            tls.update(authority, TlsMode.PREFER);
            LocalHandshake.run(tls);
            pool.preconnect(peer);
            var closed = tls.plainConnectionsClosed();

            try (Socket plain = server.accept();
                    var secure = (SSLSocket)
                            tls.peerContext().getSocketFactory().createSocket(server.accept(), null, true)) {
                assertThat(pool.to(peer.getId())).isSameAs(first);
                assertThat(closed).isNotDone();
                secure.startHandshake();
                Await.THREADS.until(
                        "it is replaced", () -> !pool.to(peer.getId()).equals(first));
                var _ = pool.to(peer.getId())
                        .send(1, RaftNettyServerRequestProto.getDefaultInstance(), Duration.ofSeconds(30));
                plain.setSoTimeout(30_000);
                secure.setSoTimeout(30_000);
                assertThat(secure.getInputStream().read())
                        .as("the length of an empty request")
                        .isZero();
                closed.get(30, TimeUnit.SECONDS);
                assertThat(plain.getInputStream().read()).isEqualTo(-1);
            }
        }
    }

    private Nodes requiringTls(int count) throws IOException {
        var nodes = new Nodes(directory, count, SMALL);
        for (int number = 1; number <= count; number++) {
            nodes.tls(number).update(authority, TlsMode.REQUIRE);
        }
        nodes.startAll();
        return nodes;
    }

    private static void assertAppliedOnce(Nodes nodes, Load load) throws Exception {
        for (RaftNode node : nodes.running()) {
            node.catchUp().get(10, TimeUnit.SECONDS);
            var families = ClusterState.of(node.state()).families();
            assertThat(load.acknowledged)
                    .isNotEmpty()
                    .allSatisfy(name ->
                            assertThat(families.get(name).lastRevision()).isEqualTo(1));
        }
    }

    private static long firstLogIndex(Nodes nodes, int number) {
        try (var files = Files.list(LogCheckTest.group(nodes.directory(number)).resolve("current"))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith("log_"))
                    .mapToLong(name -> Long.parseLong(name.replaceAll("^\\D+(\\d+).*", "$1")))
                    .min()
                    .orElse(0);
        } catch (IOException failed) {
            throw new AssertionError(failed);
        }
    }

    private static Issued issue(CertificateAuthority issuer, Use use, Instant at) {
        return issuer.issue(use, "n9", List.of("127.0.0.1"), at, Duration.ofDays(1));
    }

    private static Socket connect(int port) throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(30_000);
        return socket;
    }

    private boolean repliesOverTls(int port, Issued identity) throws Exception {
        KeyStore trusted = KeyStore.getInstance("JKS");
        trusted.load(null, null);
        trusted.setCertificateEntry("ca", authority.certificate());
        var trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                identity == null ? new KeyManager[0] : new KeyManager[] {new FixedKey(identity)},
                trust.getTrustManagers(),
                null);
        try (Socket socket = context.getSocketFactory().createSocket(connect(port), "127.0.0.1", port, true)) {
            return replies(socket);
        }
    }

    private static boolean replies(Socket socket) throws IOException {
        try {
            RaftNettyServerRequestProto.newBuilder()
                    .setRaftClientRequest(ClientProtoUtils.toRaftClientRequestProto(statusRequest()))
                    .build()
                    .writeDelimitedTo(socket.getOutputStream());
            var reply = RaftNettyServerReplyProto.parseDelimitedFrom(socket.getInputStream());
            return reply != null;
        } catch (SSLException | SocketException rejected) {
            return false;
        } catch (IOException failed) {
            // Protobuf wraps what the stream throws.
            if (failed.getCause() instanceof SSLException || failed.getCause() instanceof SocketException) {
                return false;
            }
            throw failed;
        }
    }

    static RaftClientRequest statusRequest() {
        return RaftClientRequest.newBuilder()
                .setClientId(ClientId.randomId())
                .setServerId(RaftPeerId.valueOf("n1"))
                .setGroupId(Group.FOUNDED)
                .setCallId(7)
                .setType(RaftClientRequest.staleReadRequestType(-1))
                .setMessage(PeerStatus.QUESTION)
                .build();
    }

    /** Presents its certificate whichever issuers the server names. */
    private static final class FixedKey extends X509ExtendedKeyManager {
        private final Issued identity;

        FixedKey(Issued identity) {
            this.identity = identity;
        }

        @Override
        public String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
            return "key";
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return new X509Certificate[] {identity.certificate()};
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            return identity.key();
        }

        @Override
        public String[] getClientAliases(String type, Principal[] issuers) {
            return new String[] {"key"};
        }

        @Override
        public String[] getServerAliases(String type, Principal[] issuers) {
            return new String[0];
        }

        @Override
        public String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
            return null;
        }
    }
}
