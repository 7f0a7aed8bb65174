package io.gantry.control.live;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.config.Config;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import io.gantry.common.model.WorkerId;
import io.gantry.common.net.TestPorts;
import io.gantry.common.time.Await;
import io.gantry.common.time.Clock;
import io.gantry.control.kernel.tls.CertificateAuthority;
import io.gantry.control.kernel.tls.NodeTls;
import io.gantry.control.kernel.tls.PeerTrust;
import io.gantry.control.kernel.tls.TlsMode;
import io.gantry.control.live.LiveStore.Heartbeat;
import io.gantry.control.live.LiveStore.MachineHealth;
import io.gantry.control.live.LiveStore.Notice;
import io.gantry.control.live.LiveStore.PartHealth;
import io.gantry.control.live.LiveStore.Taken;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("not-quick")
class HazelcastTlsTest {
    private static final String HOST = "127.0.0.1";
    private static final WorkerId WORKER = WorkerId.parse("0123456789abcdef0123456789abcdef");

    private final CertificateAuthority authority = CertificateAuthority.generate(Instant.now());
    private final int first = TestPorts.reserve(3);
    private final List<String> members = List.of(HOST + ':' + first);
    private final List<Runnable> cleanUp = new ArrayList<>();
    private int round;

    private record Member(HazelcastLiveStore store, NodeTls tls, Set<Object> heard) {}

    @AfterEach
    void stop() {
        cleanUp.reversed().forEach(Runnable::run);
    }

    private static NodeTls tls(CertificateAuthority issuer, TlsMode mode) {
        var tls = new NodeTls("node", List.of(HOST), Clock.system());
        tls.update(issuer, mode);
        return tls;
    }

    private Member start(int index, TlsMode mode) {
        NodeTls tls = tls(authority, mode);
        var store = HazelcastLiveStore.of("test", HOST, first + index, members, tls);
        Set<Object> heard = ConcurrentHashMap.newKeySet();
        store.subscribe(heard::add);
        store.subscribeTaken(heard::add);
        cleanUp.add(store::close);
        store.join();
        await(() -> store.nodes() > 0);
        return new Member(store, tls, heard);
    }

    /** A member as the previous release starts it: Hazelcast as it comes. */
    private HazelcastInstance startStock(int index) {
        var config = new Config().setClusterName("test");
        config.setProperty("hazelcast.logging.type", "slf4j");
        config.setProperty("hazelcast.phone.home.enabled", "false");
        config.setProperty("hazelcast.socket.bind.any", "false");
        config.setProperty("hazelcast.partition.count", "31");
        config.setProperty("hazelcast.wait.seconds.before.join", "0");
        var network = config.getNetworkConfig().setPort(first + index).setPortAutoIncrement(false);
        network.getInterfaces().setEnabled(true).addInterface(HOST);
        network.getJoin().getAutoDetectionConfig().setEnabled(false);
        network.getJoin().getMulticastConfig().setEnabled(false);
        network.getJoin().getTcpIpConfig().setEnabled(true).setMembers(members);
        HazelcastInstance stock = Hazelcast.newHazelcastInstance(config);
        cleanUp.add(stock.getLifecycleService()::terminate);
        return stock;
    }

    private static void await(Callable<Boolean> condition) {
        Await.seconds(60).everyMillis(50).until("the condition", condition);
    }

    /** Sends more than one TLS record holds. Notices may be lost, so it repeats them. */
    private void assertConnected(Member from, Member to) {
        var notice = new Notice("worker", ("round " + round++).repeat(20_000));
        await(() -> from.store.publish(notice) && to.heard.contains(notice));
        assertThat(from.store.nodes()).isEqualTo(2);
    }

    /** What the first member answers before it closes the connection, up to three bytes. */
    private String answer(Socket socket, String greeting) throws IOException {
        try (socket) {
            socket.setSoTimeout(20_000);
            socket.getOutputStream().write(greeting.getBytes(US_ASCII));
            return new String(socket.getInputStream().readNBytes(3), US_ASCII);
        } catch (SocketException | SSLException closed) {
            return "";
        }
    }

    private Socket connect(SSLContext context) throws IOException {
        return context.getSocketFactory().createSocket(HOST, first);
    }

    @Test
    void membersStayTogetherWhileTheModeRisesAndThenAdmitOnlyNodes() throws Exception {
        Member a = start(0, TlsMode.OFF);
        Member b = start(1, TlsMode.OFF);
        var heartbeats = Map.of(WORKER, new Heartbeat(1, "a", 2));
        a.store.heartbeats(heartbeats);
        await(() -> b.store.heartbeats(Set.of(WORKER)).equals(heartbeats));
        assertThat(answer(new Socket(InetAddress.getLoopbackAddress(), first), "HZC"))
                .isEqualTo("HZC");
        try (var earlier = new Socket(InetAddress.getLoopbackAddress(), first)) {
            earlier.setSoTimeout(20_000);
            earlier.getOutputStream().write("HZC".getBytes(US_ASCII));
            assertThat(earlier.getInputStream().readNBytes(3)).hasSize(3);
            for (TlsMode mode : List.of(TlsMode.ACCEPT, TlsMode.PREFER, TlsMode.REQUIRE)) {
                for (Member member : List.of(a, b)) {
                    member.tls.update(authority, mode);
                    assertConnected(a, b);
                    assertConnected(b, a);
                }
            }
            assertThat(earlier.getInputStream().read()).isEqualTo(-1);
        }

        assertThat(b.store.heartbeats(Set.of(WORKER))).isEqualTo(heartbeats);
        assertEveryValuePassesTheFilter(a, b);
        assertThat(answer(connect(b.tls.peerContext()), "HZC")).isEqualTo("HZC");
        for (String greeting : List.of("HZC", "CP2", "GET /hazelcast/health\r\n\r\n", "get a\r\n")) {
            assertThat(answer(new Socket(InetAddress.getLoopbackAddress(), first), greeting))
                    .as(greeting)
                    .isEmpty();
        }
        SSLContext anonymous = SSLContext.getInstance("TLS");
        anonymous.init(null, new TrustManager[] {PeerTrust.of(authority.certificate())}, null);
        assertThat(answer(connect(anonymous), "HZC")).isEmpty();
        NodeTls foreign = tls(CertificateAuthority.generate(Instant.now()), TlsMode.REQUIRE);
        assertThat(answer(connect(foreign.peerContext()), "HZC")).isEmpty();
        assertConnected(a, b);
    }

    private static void assertEveryValuePassesTheFilter(Member a, Member b) {
        var health = new MachineHealth(List.of(new PartHealth("AGENT", "OK", null, 1, 2)), 3);
        a.store.health(WORKER, health);
        await(() -> health.equals(b.store.health(WORKER)));
        var taken = new Taken("a", Map.of("read", 1, "write", 2));
        a.store.publish(taken);
        await(() -> b.heard.contains(taken));
        b.store.remove(WORKER, 1);
        await(() -> a.store.heartbeats(Set.of(WORKER)).isEmpty());
    }

    @Test
    @Tag("slow")
    void nodesFormAClusterUnderRequireWhichAStockMemberOrClientCannotJoin() {
        Member a = start(0, TlsMode.PREFER);
        var config = new ClientConfig().setClusterName("test");
        config.getNetworkConfig().setAddresses(members).getAutoDetectionConfig().setEnabled(false);
        config.getConnectionStrategyConfig().getConnectionRetryConfig().setClusterConnectTimeoutMillis(3_000);
        HazelcastClient.newHazelcastClient(config).shutdown();
        a.tls.update(authority, TlsMode.REQUIRE);
        Member b = start(1, TlsMode.REQUIRE);
        assertConnected(a, b);

        assertThatThrownBy(() -> HazelcastClient.newHazelcastClient(config)).hasMessageContaining("Unable to connect");
        assertThat(startStock(2).getCluster().getMembers()).hasSize(1);
        assertConnected(b, a);
    }

    @Test
    @Tag("slow")
    void aMemberOfThePreviousReleaseWorksWithAcceptAndIsDroppedByRequire() {
        Member a = start(0, TlsMode.ACCEPT);
        HazelcastInstance stock = startStock(1);
        var notice = new Notice("worker", "frame");
        stock.getTopic("notice").publish(notice);
        await(() -> a.heard.contains(notice));

        stock.getMap("health").put(WORKER.toString(), URI.create("urn:unlisted"));
        // Without the filter, the URI would be read and fail its cast.
        assertThat(a.store.health(WORKER)).isNull();

        a.tls.update(authority, TlsMode.REQUIRE);
        await(() -> a.store.nodes() == 1);
    }
}
