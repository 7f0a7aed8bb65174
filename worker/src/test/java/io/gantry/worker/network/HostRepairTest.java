package io.gantry.worker.network;

import static io.gantry.worker.network.Testbed.W1;
import static io.gantry.worker.network.Testbed.W2;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.gantry.common.model.VpcNetwork;
import io.gantry.common.model.VpcNetwork.Group;
import io.gantry.common.model.VpcNetwork.Interface;
import io.gantry.common.model.VpcNetwork.Rule;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes the host h2 under its worker, as firewalls, container engines and network managers do. */
@Tag("slow")
class HostRepairTest {
    private static final Rule ALL = new Rule(-1, -1, -1, "0.0.0.0/0", null);
    private static final VpcNetwork VPC = new VpcNetwork(
            "vpc-1",
            111,
            List.of("10.0.0.0/16"),
            List.of(eni("client", W1, "10.0.1.10", null), eni("web", W2, "10.0.1.12", "192.0.2.212")),
            List.of(new Group("open", List.of(ALL), List.of(ALL))));

    /** Sends h2's tunnel port a VXLAN packet with a datagram from the client to web:4444. */
    private static final String SEND_VXLAN = """
            import socket, struct, sys
            text = sys.argv[1].encode()
            udp = struct.pack('!4H', 9, 4444, 8 + len(text), 0) + text
            ip = struct.pack('!BBHIBBH4B4B', 0x45, 0, 20 + len(udp), 0, 64, 17, 0, 10,0,1,10, 10,0,1,12)
            total = sum(struct.unpack('!10H', ip))
            ip = ip[:10] + struct.pack('!H', ~(total + (total >> 16)) & 0xffff) + ip[12:]
            frame = bytes.fromhex(sys.argv[2].replace(':', '') + '020000000009' + '0800') + ip + udp
            socket.socket(type=socket.SOCK_DGRAM).sendto(
                struct.pack('!II', 8 << 24, 111 << 8) + frame, ('192.0.2.2', 61023))
            """;

    private static Testbed bed;

    private static Interface eni(String task, String worker, String address, String publicIp) {
        return new Interface("eni-" + task, task, worker, address, "10.0.1.0/24", publicIp, true, List.of("open"));
    }

    @BeforeAll
    static void start() throws Exception {
        String obstacle = HostNetwork.unsupportedReason();
        assumeTrue(obstacle == null, "awsvpc cannot be enforced here: " + obstacle);
        bed = new Testbed();
        bed.start();
        bed.apply(VPC);
        bed.serve("h100", "0.0.0.0");
        bed.serve("h2", "0.0.0.0");
    }

    @AfterAll
    static void stop() throws Exception {
        if (bed != null) {
            bed.close();
        }
    }

    @AfterEach
    void repair() throws Exception {
        bed.worker(W2).repair();
        bed.apply(VPC);
    }

    private static String describeHost() throws Exception {
        return bed.sh("h2", """
                nft list table ip gantry_61023; iptables -S | grep GANTRY; ip neigh show proxy
                ip -4 route show table all | sort; ip -oneline xfrm policy | sort
                cd /proc/sys/net/ipv4; cat ip_forward conf/gvpc*/route_localnet
                """);
    }

    private static void assertTrafficFlows() throws Exception {
        assertThat(bed.call("client", "tcp:10.0.1.12:80")).isEqualTo("web 10.0.1.10");
        assertThat(bed.call("h100", "tcp:192.0.2.212:80")).isEqualTo("web 192.0.2.100");
        assertThat(bed.call("web", "udp:10.0.0.2:53")).isEqualTo("h100 192.0.2.2");
        assertThat(bed.call("web", "tcp:169.254.170.2:80")).startsWith("h2 ");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "nft flush ruleset; iptables -P FORWARD DROP; ip xfrm policy flush",
                "nft flush chain ip gantry_61023 outbound; iptables -F FORWARD",
                "iptables -F GANTRY-61023; echo 0 | tee ip_forward conf/gvpc*/route_localnet",
                "ip link set eth0 down; ip link set eth0 up; ip route flush table local type unicast",
                "ip addr flush dev $uplink; ip link set $uplink down",
                "ip link del $uplink",
            })
    void whatIsRemovedIsRestored(String change) throws Exception {
        String before = describeHost();
        bed.sh("h2", "cd /proc/sys/net/ipv4; uplink=$(ls conf | grep gvpc); " + change);

        repair();

        assertTrafficFlows();
        assertThat(describeHost()).isEqualTo(before);
    }

    @Test
    void aNewWorkerKeepsTheTasksOfARouterWithoutUplink() throws Exception {
        bed.sh("h2", "ip link del $(ls /proc/sys/net/ipv4/conf | grep gvpc)");

        bed.restartWorkers();
        bed.apply(VPC);

        assertTrafficFlows();
    }

    @Test
    void anOutdatedStateRestoresThePublicRoutesThatItFound() throws Exception {
        bed.restartWorkers();
        bed.worker(W2).routePublicAddresses(false);
        bed.apply(VPC);
        bed.sh("h2", "ip route del 192.0.2.212 table local");

        repair();

        assertThat(bed.call("h100", "tcp:192.0.2.212:80")).isEqualTo("web 192.0.2.100");
        bed.worker(W2).routePublicAddresses(true);
    }

    @Test
    void anIntactHostIsNotWrittenTo() throws Exception {
        // A rule that is written again gets a new handle.
        String before = bed.sh("h2", "nft --handle --stateless list ruleset");

        repair();

        assertThat(bed.sh("h2", "nft --handle --stateless list ruleset")).isEqualTo(before);
    }

    @Test
    void withoutTheHostsRulesOnlyPeersReachTheTunnel() throws Exception {
        Process receiver = bed.python("web", """
                        import socket
                        s = socket.socket(type=socket.SOCK_DGRAM); s.bind(('', 4444)); s.settimeout(10)
                        print('ready', flush=True); print(s.recv(99).decode())
                        """);
        assertThat(receiver.inputReader().readLine()).isEqualTo("ready");
        bed.sh("h2", "nft flush ruleset");
        // As an engine does, which lets containers pass for their host.
        bed.sh("h1", "nft flush ruleset; iptables -t nat -A POSTROUTING -s 169.254.0.0/16 -j MASQUERADE");

        for (String sender : List.of("h100", "web", "client", "h1")) {
            Process sending =
                    bed.python(sender, SEND_VXLAN, sender, Tunnel.parse(W2).mac());
            assertThat(sending.waitFor()).isZero();
        }

        assertThat(receiver.inputReader().readLine()).isEqualTo("h1");
        bed.worker(W1).repair();
    }

    @Test
    void withoutTheHostsRulesTasksReachNoOtherServerOfTheHost() throws Exception {
        bed.sh("web", "ip route add table local 127.0.0.9 via 10.0.1.1 dev eth0 onlink src 10.0.1.12");
        bed.sh("h2", "nft flush ruleset");

        assertThat(bed.isDenied("web", "tcp:127.0.0.9:5432")).as("the loopback").isTrue();
        assertThat(bed.isDenied("web", "tcp:169.254.170.2:80")).as("port 80").isTrue();
    }

    @Test
    void anAddressWithTwoHoldersIsFound() throws Exception {
        var conflicts = new AddressConflicts(bed.shell("h1"));
        Map<String, String> devices = Map.of("192.0.2.97", "eth0", "192.0.2.98", "eth0");
        bed.sh("h1", "ip addr add 192.0.2.97/32 dev eth0; ip addr add 192.0.2.98/32 dev eth0");
        bed.sh("h3", "ip addr add 192.0.2.97/32 dev eth0");
        String mac = bed.sh("h3", "ip -brief link show eth0").split(" +", -1)[2];

        assertThat(conflicts.check(devices)).isEmpty();
        assertThat(conflicts.check(devices)).as("after one answer").isEmpty();
        assertThat(conflicts.check(devices)).isEqualTo(Map.of("192.0.2.97", mac));

        bed.sh("h3", "ip addr del 192.0.2.97/32 dev eth0");
        conflicts.check(devices);
        assertThat(conflicts.check(devices)).isEmpty();
    }
}
