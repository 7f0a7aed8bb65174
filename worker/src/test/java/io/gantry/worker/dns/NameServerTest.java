package io.gantry.worker.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.dns.RecordSet;
import io.gantry.common.dns.Zone;
import io.gantry.common.net.TestPorts;
import io.gantry.common.wire.Fuzzer;
import io.gantry.common.wire.Fuzzing;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Queries servers on the loopback with BIND's {@code dig}. */
@Tag("not-quick")
final class NameServerTest {
    private static final List<String> MANY =
            IntStream.rangeClosed(1, 100).mapToObj(i -> "10.0.1." + i).toList();
    static final Zone ZONE = zone(
            "app.test.",
            set("db", "A", "10.0.0.5"),
            set("www", "CNAME", "db.app.test"),
            set("out", "CNAME", "real.outside.test."),
            set("chain", "CNAME", "big.app.test."),
            set("loop", "CNAME", "loop.app.test."),
            set("_http._tcp", "SRV", "1 2 8080 db.app.test."),
            set("text", "TXT", "\"a b\"\"\\101\\\\101\""),
            set("\\052.wild", "A", "10.0.0.9"),
            set("taken.wild", "TXT", "\"x\""),
            set("child", "NS", "ns.elsewhere.test."),
            set("broken", "A", "not an address"),
            new RecordSet("alias.app.test", "A", 0, List.of(), RecordSet.Routing.SIMPLE, 0, "db.app.test."),
            new RecordSet("self.app.test", "A", 0, List.of(), RecordSet.Routing.SIMPLE, 0, "self.app.test."),
            RecordSet.simple("big.app.test", "A", 60, MANY),
            RecordSet.simple("medium.app.test", "A", 60, MANY.subList(0, 50)),
            RecordSet.multivalue("tasks.app.test", "A", 60, MANY.subList(0, 12)),
            RecordSet.weighted("split.app.test", "A", 60, List.of("10.0.2.1"), 1),
            RecordSet.weighted("split.app.test", "A", 60, List.of("10.0.2.2"), 0),
            RecordSet.weighted("split.app.test", "A", 60, List.of("10.0.2.3"), 3));

    private final List<NameServer> servers = new ArrayList<>();

    private static RecordSet set(String label, String type, String value) {
        return RecordSet.simple(label + ".app.test", type, 60, List.of(value));
    }

    private static Zone zone(String name, RecordSet... sets) {
        RecordSet soa = RecordSet.simple(name, "SOA", 900, List.of("ns.test. admin.test. 1 7200 900 1209600 15"));
        return new Zone(name, Stream.concat(Stream.of(soa), Stream.of(sets)).toList());
    }

    private static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    private static Zones ofVpc(List<Zone> privateZones, List<Zone> publicZones, Forwarder forwarder) {
        return Zones.authoritative(List.of()).with(privateZones, publicZones).forwardingTo(forwarder);
    }

    private int start(Zones zones) throws IOException {
        int port = TestPorts.reserve(1);
        var server = new NameServer(loopback(port));
        servers.add(server);
        server.serve(zones);
        server.start();
        return port;
    }

    @AfterEach
    void stop() {
        servers.forEach(NameServer::close);
    }

    private static String dig(int port, String arguments) throws Exception {
        String command = "dig -r @127.0.0.1 -p %d +time=10 +tries=1 %s".formatted(port, arguments);
        Process dig = new ProcessBuilder(command.split(" ", -1))
                .redirectErrorStream(true)
                .start();
        String output = new String(dig.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(dig.waitFor()).as(output).isZero();
        return output.replaceAll("[ \t]+", " ").strip();
    }

    @Test
    void answersEachKindOfRecord() throws Exception {
        int port = start(Zones.authoritative(List.of(ZONE, zone("malformed..test."))));
        assertThat(dig(port, "DB.App.test"))
                .contains("status: NOERROR", "flags: qr aa rd;", "DB.App.test. 60 IN A 10.0.0.5");
        assertThat(dig(port, "+short +tcp www.app.test")).isEqualTo("db.app.test.\n10.0.0.5");
        assertThat(dig(port, "+short _http._tcp.app.test SRV")).isEqualTo("1 2 8080 db.app.test.");
        assertThat(dig(port, "+short text.app.test TXT")).isEqualTo("\"a b\" \"A\\\\101\"");
        assertThat(dig(port, "a.b.wild.app.test")).contains("a.b.wild.app.test. 60 IN A 10.0.0.9");
        assertThat(dig(port, "alias.app.test")).contains("alias.app.test. 60 IN A 10.0.0.5");
    }

    @Test
    void tellsMissingNamesFromMissingTypes() throws Exception {
        int port = start(Zones.authoritative(List.of(ZONE)));
        String soa = "app.test. 15 IN SOA ns.test.";
        for (String query : List.of("nothing.app.test", "below.taken.wild.app.test", "broken.app.test")) {
            assertThat(dig(port, query)).contains("status: NXDOMAIN", soa);
        }
        for (String query : List.of("db.app.test AAAA", "_tcp.app.test", "taken.wild.app.test", "self.app.test")) {
            assertThat(dig(port, query)).contains("status: NOERROR", "ANSWER: 0", soa);
        }
        assertThat(dig(port, "loop.app.test")).contains("status: SERVFAIL");
    }

    @Test
    void theAuthoritativeServerDoesNotRecurse() throws Exception {
        int port = start(Zones.authoritative(List.of(ZONE)));
        assertThat(dig(port, "real.outside.test")).contains("status: REFUSED");
        assertThat(dig(port, "+short out.app.test")).isEqualTo("real.outside.test.");
        assertThat(dig(port, "x.child.app.test"))
                .contains("flags: qr rd;", "child.app.test. 60 IN NS ns.elsewhere.test.");
        assertThat(dig(port, "app.test AXFR")).contains("Transfer failed");
        assertThat(dig(port, "+edns=1 +noednsnegotiation db.app.test")).contains("status: BADVERS");
    }

    @Test
    void truncatesToWhatTheClientAccepts() throws Exception {
        int port = start(Zones.authoritative(List.of(ZONE)));
        assertThat(dig(port, "+noedns +ignore medium.app.test")).contains(" tc ");
        assertThat(dig(port, "+ignore medium.app.test")).contains("ANSWER: 50,").doesNotContain(" tc ");
        assertThat(dig(port, "+bufsize=4096 +ignore big.app.test")).contains(" tc ");
        assertThat(dig(port, "+short big.app.test").lines()).containsExactlyInAnyOrderElementsOf(MANY);
    }

    /** The header and question take 30 bytes, an address 16, and the EDNS record 11. */
    @Test
    void aTruncatedAnswerHoldsTheRecordsThatFit() throws Exception {
        int upstream = start(Zones.authoritative(List.of(ZONE)));
        int forwarding = start(ofVpc(List.of(), List.of(), new Forwarder(List.of(loopback(upstream)))));
        for (int port : List.of(upstream, forwarding)) {
            assertThat(dig(port, "+ignore +noedns big.app.test")).contains(" tc ", "ANSWER: 30,", "rcvd: 510");
            assertThat(dig(port, "+ignore +bufsize=100 big.app.test")).contains(" tc ", "ANSWER: 29,");
            assertThat(dig(port, "+ignore +bufsize=681 big.app.test"))
                    .contains(" tc ", "ANSWER: 40,", "EDNS:", "rcvd: 681");
            assertThat(dig(port, "+ignore +bufsize=4096 big.app.test")).contains(" tc ", "ANSWER: 74,");
            assertThat(dig(port, "+ignore +noedns +short chain.app.test").lines())
                    .startsWith("big.app.test.")
                    .hasSize(1 + 28)
                    .doesNotHaveDuplicates();
        }
    }

    /** Forwards a query for a.test to a server without TCP, whose response has one address and these name servers. */
    private String forwardOverUdp(String flags, int nameServers) throws Exception {
        byte[] afterId = HexFormat.of()
                .parseHex(flags
                        + "00010001%04x0000".formatted(nameServers)
                        + "016104746573740000010001"
                        + "c00c000100010000003c0004c0000201"
                        + "c00e000200010000003c0002c00c".repeat(nameServers));
        try (var upstream = new DatagramSocket(loopback(TestPorts.reserve(1)))) {
            Thread.startVirtualThread(new FutureTask<>(() -> {
                var packet = new DatagramPacket(new byte[512], 512);
                upstream.receive(packet);
                packet.setData(ByteBuffer.allocate(2 + afterId.length)
                        .put(packet.getData(), 0, 2)
                        .put(afterId)
                        .array());
                upstream.send(packet);
                return packet;
            }));
            var forwarder = new Forwarder(List.of(loopback(upstream.getLocalPort())));
            return dig(start(ofVpc(List.of(), List.of(), forwarder)), "+ignore +noedns a.test");
        }
    }

    @Test
    void aTruncatedAnswerOfAServerWithoutTcpIsPassedOn() throws Exception {
        assertThat(forwardOverUdp("8380", 0)).contains(" tc ", "a.test. 60 IN A 192.0.2.1");
    }

    @Test
    void nameServersThatDoNotFitAreLeftOutOfAPositiveAnswer() throws Exception {
        assertThat(forwardOverUdp("8180", 50))
                .contains("ANSWER: 1, AUTHORITY: 0")
                .doesNotContain(" tc ");
    }

    @Test
    void spreadsMultivalueAndWeightedAnswers() throws Exception {
        int port = start(Zones.authoritative(List.of(ZONE)));
        List<String> tasks =
                dig(port, "+short" + " tasks.app.test".repeat(30)).lines().toList();
        assertThat(tasks).hasSize(30 * 8).hasSameElementsAs(MANY.subList(0, 12));
        List<String> split =
                dig(port, "+short" + " split.app.test".repeat(400)).lines().toList();
        assertThat(split).hasSize(400).containsOnly("10.0.2.1", "10.0.2.3");
        // Six standard deviations around 100.
        assertThat(Collections.frequency(split, "10.0.2.1")).isBetween(48, 152);
    }

    @Test
    void aResolverForwardsWhatItsZonesDoNotCover() throws Exception {
        int upstream = start(Zones.authoritative(List.of(zone(
                "test.",
                RecordSet.simple("real.outside.test", "A", 30, List.of("192.0.2.1")),
                RecordSet.simple("big.outside.test", "A", 30, MANY),
                RecordSet.simple("outside.test", "A", 30, List.of("192.0.2.2")),
                RecordSet.simple("hidden.app.test", "A", 30, List.of("192.0.2.3"))))));
        Zone published = zone("outside.test.", RecordSet.simple("own.outside.test", "A", 30, List.of("192.0.2.4")));
        var forwarder = new Forwarder(List.of(loopback(TestPorts.reserve(1)), loopback(upstream)));
        int port = start(ofVpc(List.of(ZONE), List.of(published), forwarder));

        assertThat(dig(port, "+short real.outside.test outside.test own.outside.test"))
                .isEqualTo("192.0.2.1\n192.0.2.2\n192.0.2.4");
        assertThat(dig(port, "+short out.app.test")).isEqualTo("real.outside.test.\n192.0.2.1");
        assertThat(dig(port, "+short big.outside.test").lines()).hasSize(100);
        assertThat(dig(port, "own.outside.test AAAA")).contains("status: NOERROR");
        assertThat(dig(port, "hidden.app.test")).contains("status: NXDOMAIN");
        assertThat(dig(port, "gone.test")).contains("status: NXDOMAIN", " ra;");

        servers.getFirst().close();
        assertThat(dig(port, "real.outside.test")).contains("status: SERVFAIL");
        assertThat(dig(port, "+short db.app.test")).isEqualTo("10.0.0.5");
    }

    @Test
    void malformedAndUnfinishedQueriesDoNotAffectOthers() throws Exception {
        int port = start(Zones.authoritative(List.of(ZONE)));
        try (var udp = new DatagramSocket(loopback(0));
                var unfinished = new Socket(InetAddress.getLoopbackAddress(), port);
                var oversized = new Socket(InetAddress.getLoopbackAddress(), port)) {
            // The name of the question is a pointer to itself.
            byte[] loop = HexFormat.of().parseHex("abcd01000001000000000000c00c00010001");
            udp.send(new DatagramPacket(new byte[0], 0, loopback(port)));
            udp.send(new DatagramPacket(loop, loop.length, loopback(port)));
            var response = new DatagramPacket(new byte[512], 512);
            udp.setSoTimeout(10_000);
            udp.receive(response);
            assertThat(HexFormat.of().formatHex(response.getData(), 0, response.getLength()))
                    .isEqualTo("abcd81010000000000000000");

            unfinished.getOutputStream().write(new byte[] {0, 100, 1});
            oversized.getOutputStream().write(new byte[] {-1, -1});
            oversized.setSoTimeout(5_000);
            assertThat(oversized.getInputStream().read()).isEqualTo(-1);
            assertThat(dig(port, "+short +tcp db.app.test")).isEqualTo("10.0.0.5");
        }
    }

    @Test
    @Fuzzing
    void anyPacketGetsABoundedResponseOrNone() {
        Zones zones = Zones.authoritative(List.of(ZONE));
        // tasks.app.test A, with EDNS and a cookie.
        byte[] query = HexFormat.of()
                .parseHex("123401000001000000000001057461736b730361707004746573740000010001"
                        + "000029100000000000000c000a00080102030405060708");
        var random = new Random(1);
        int answered = 0;
        for (int round = 0; round < Fuzzer.rounds(5_000); round++) {
            byte[] packet = Arrays.copyOf(query, random.nextInt(4) == 0 ? 1 + random.nextInt(80) : query.length);
            random.ints(random.nextInt(4), 0, packet.length).forEach(at -> packet[at] = (byte) random.nextInt());
            byte[] response = Responses.to(packet, false, zones, random);
            if (packet.length < 12 || packet[2] < 0) {
                assertThat(response).isEmpty();
            } else {
                assertThat(response).hasSizeBetween(12, 1_232).startsWith(packet[0], packet[1]);
                assertThat(response[2]).as("the response bit").isNegative();
                answered += response[7] == 0 ? 0 : 1;
            }
        }
        assertThat(answered).isPositive();
    }
}
