package io.gantry.worker.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.model.IpRange;
import io.gantry.common.time.Await;
import io.gantry.worker.network.Impairment.Effect;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sends real packets between two network namespaces that have no link to this machine. */
@Tag("not-quick")
class NamespaceFaultsTest {
    private static final String PEER = "192.0.2.2";
    private static final String OTHER = "192.0.2.3";
    private static final String ENDPOINT = "169.254.170.2";

    /**
     * For each line "direction address port count flows size", sends datagrams and prints how many arrived and how many
     * sends failed. Without a queue, a veth pair delivers during the send.
     */
    private static final String TRAFFIC = """
            import ctypes, os, socket, sys
            def udp(namespace, address, port):
                with open('/run/netns/' + namespace) as f: assert ctypes.CDLL(None).setns(f.fileno(), 0) == 0
                s = socket.socket(type=socket.SOCK_DGRAM); s.bind((address, port)); s.setblocking(False)
                return s
            for line in sys.stdin:
                direction, address, *numbers = line.split()
                port, count, flows, size = map(int, numbers)
                ends = [(sys.argv[1], '192.0.2.1'), (sys.argv[2], address)]
                source, target = ends if direction == 'out' else ends[::-1]
                server, clients = udp(*target, port), [udp(*source, 0) for _ in range(flows)]
                arrived = failed = 0
                for i in range(count):
                    try: clients[i % flows].sendto(bytes(size), (target[1], port))
                    except OSError: failed += 1
                    try:
                        while server.recv(9): arrived += 1
                    except BlockingIOError: pass
                for s in [server, *clients]: s.close()
                print(arrived, failed, flush=True)
            """;

    private final String task = "gantry-test-" + ProcessHandle.current().pid() + "-faulted";
    private final String peer = task + "-peer";
    private final NamespaceFaults faults = new NamespaceFaults(NetworkNames.NAMESPACES.resolve(task));
    private Process traffic;

    @BeforeEach
    void connect() throws IOException {
        Shell.HOST.batch("ip", List.of("netns add " + task, "netns add " + peer));
        Shell.in(task)
                .batch(
                        "ip",
                        List.of(
                                "link add eth0 up address 02:00:00:00:00:01 type veth peer name eth0 address 02:00:00:00:00:02 netns "
                                        + peer,
                                "addr add 192.0.2.1/24 dev eth0",
                                "route add default dev eth0"));
        Shell.in(peer)
                .batch(
                        "ip",
                        List.of(
                                "link set eth0 up",
                                "addr add " + PEER + "/24 dev eth0",
                                "addr add " + OTHER + "/24 dev eth0",
                                "addr add " + ENDPOINT + " dev eth0",
                                "neigh add 192.0.2.1 lladdr 02:00:00:00:00:01 dev eth0"));
        Shell.in(task)
                .batch(
                        "ip",
                        Stream.of(PEER, OTHER, ENDPOINT)
                                .map(address -> "neigh add " + address + " lladdr 02:00:00:00:00:02 dev eth0")
                                .toList());
        traffic = new ProcessBuilder("python3", "-S", "-c", TRAFFIC, task, peer)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        awaitDelivery();
    }

    @AfterEach
    void disconnect() throws IOException {
        traffic.destroyForcibly();
        Shell.HOST.delete(List.of("netns del " + task, "netns del " + peer));
    }

    private record Sent(int arrived, int failed) {}

    private Sent send(String direction, String address, int port, int count, int flows, int size) throws IOException {
        traffic.outputWriter().write("%s %s %d %d %d %d\n".formatted(direction, address, port, count, flows, size));
        traffic.outputWriter().flush();
        String[] counts = traffic.inputReader().readLine().split(" ", -1);
        return new Sent(Integer.parseInt(counts[0]), Integer.parseInt(counts[1]));
    }

    private int ofTen(String direction, String address, int port) throws IOException {
        return send(direction, address, port, 10, 1, 1).arrived();
    }

    private void awaitDelivery() throws IOException {
        Await.seconds(30).everyMillis(20).until("packets arrive", () -> ofTen("out", PEER, 80) >= 10);
    }

    private static List<IpRange> ranges(String... texts) {
        return Stream.of(texts).map(IpRange::parse).toList();
    }

    private static Impairment towardsPeer(int flowsPercent, Effect effect, Duration lifetime) {
        return new Impairment(0xabc, ranges(PEER), List.of(), flowsPercent, effect, lifetime);
    }

    @Test
    void aBlackholeDropsOnePortInOneDirection() throws IOException {
        var egress = new Blackhole(true, false, 80, ranges(OTHER, "2001:db8::1/64"));
        var ingress = new Blackhole(false, false, 81, ranges(OTHER));
        faults.start(egress);
        faults.start(ingress);
        faults.start(new Blackhole(true, true, 82, List.of()));

        assertThat(faults.running()).containsExactlyInAnyOrder("egress_udp_80", "ingress_udp_81", "egress_tcp_82");
        assertThat(List.of(ofTen("out", PEER, 80), ofTen("in", PEER, 81))).containsOnly(0);
        assertThat(List.of(
                        ofTen("in", PEER, 80),
                        ofTen("out", PEER, 81),
                        ofTen("out", PEER, 82),
                        ofTen("out", OTHER, 80),
                        ofTen("in", OTHER, 81),
                        ofTen("out", ENDPOINT, 80)))
                .containsOnly(10);

        faults.stop(egress);
        faults.stop(egress);
        assertThat(ofTen("out", PEER, 80)).isEqualTo(10);
        assertThat(faults.running()).containsExactlyInAnyOrder("ingress_udp_81", "egress_tcp_82");
    }

    @Test
    void lossIsSilentAndSparesExemptPeers() throws IOException {
        faults.start(new Impairment(
                2,
                ranges("0.0.0.0/0", "192.0.2.0/24", PEER, "::/0", "::1"),
                ranges(OTHER),
                100,
                Effect.loss(30),
                null));

        Sent sent = send("out", PEER, 80, 2000, 1, 1);
        assertThat(sent.arrived()).isBetween(1250, 1550);
        assertThat(sent.failed()).isZero();
        assertThat(send("out", OTHER, 80, 100, 1, 1).arrived()).isEqualTo(100);
        assertThat(send("out", ENDPOINT, 80, 100, 1, 1).arrived()).isEqualTo(100);

        faults.stop(2);
        assertThat(send("out", PEER, 80, 100, 1, 1).arrived()).isEqualTo(100);

        faults.start(towardsPeer(25, Effect.loss(100), null));
        assertThat(send("out", PEER, 80, 500, 500, 1).arrived()).isBetween(310, 440);
        assertThat(ofTen("out", PEER, 80)).as("one flow").isIn(0, 10);
    }

    @Test
    void theKernelEndsAnImpairmentAfterItsLifetime() throws IOException {
        faults.start(towardsPeer(100, Effect.loss(100), Duration.ofDays(1)));
        assertThat(ofTen("out", PEER, 80)).isZero();

        faults.start(towardsPeer(100, Effect.loss(100), Duration.ofMillis(100)));
        awaitDelivery();
    }

    @Test
    void onlyPacketsForPeersAreQueued() throws IOException {
        Impairment slow = towardsPeer(100, new Effect(0, Duration.ZERO, Duration.ZERO, 8_000), null);
        faults.start(slow);
        faults.start(slow);

        assertThat(send("out", PEER, 80, 50, 1, 1000).arrived()).isBetween(1, 25);
        assertThat(send("out", OTHER, 81, 50, 1, 1000).arrived()).isEqualTo(50);

        faults.stop(slow.id());
        assertThat(send("out", PEER, 82, 50, 1, 1000).arrived()).isEqualTo(50);
        assertThat(Shell.in(task).run("", "tc", "class", "show", "dev", "eth0")).isBlank();
    }

    @Test
    void delayHoldsPacketsBackOrNamesTheMissingModule() throws IOException {
        Impairment delay = towardsPeer(100, new Effect(0, Duration.ofMinutes(1), Duration.ofMillis(5), 0), null);

        if (Shell.in(task).succeeds("", "tc", "qdisc", "add", "dev", "lo", "root", "netem")) {
            faults.start(delay);
            assertThat(ofTen("out", PEER, 80)).isZero();
            assertThat(ofTen("out", OTHER, 80)).isEqualTo(10);
            faults.stop(delay.id());
        } else {
            assertThatThrownBy(() -> faults.start(delay)).hasMessageContaining("sch_netem");
        }

        assertThat(faults.running()).isEmpty();
        assertThat(ofTen("out", PEER, 80)).isEqualTo(10);
    }
}
