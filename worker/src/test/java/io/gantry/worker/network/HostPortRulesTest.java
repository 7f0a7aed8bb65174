package io.gantry.worker.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.gantry.common.model.HostPort;
import io.gantry.common.model.HostPortAccess;
import io.gantry.common.model.IpRange;
import io.gantry.common.model.VpcNetwork;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A host with a server of its own and a published container, and a client; each is a network namespace. */
@Tag("not-quick")
class HostPortRulesTest {
    private static final String NETWORK = """
    ip -n $1 link add eth0 up type veth peer name eth0 netns $2
    ip -n $1 link add docker0 up type veth peer name eth0 netns $3
    ip -n $2 link set eth0 up
    ip -n $3 link set eth0 up
    ip -n $1 address add 192.0.2.1/24 dev eth0
    ip -n $1 address add 2001:db8::1/64 dev eth0 nodad
    ip -n $1 address add 172.17.0.1/16 dev docker0
    ip -n $3 address add 172.17.0.2/16 dev eth0
    ip -n $3 route add default via 172.17.0.1
    for n in 2 3 4 5; do
      ip -n $2 address add 192.0.2.$n/24 dev eth0
      ip -n $2 address add 2001:db8::$n/64 dev eth0 nodad
    done
    ip -n $2 route add default via 192.0.2.1
    ip netns exec $1 nft 'add table ip engine; add chain ip engine ports { type nat hook prerouting priority dstnat; }
      add rule ip engine ports tcp dport 8080 dnat to 172.17.0.2:80'
    """;

    /** Listens in two namespaces, and prints the calls from a third that connect. */
    private static final String CALLS = """
    import ctypes, os, select, socket, sys
    def enter(name):
        assert ctypes.CDLL(None).setns(os.open('/run/netns/' + name, os.O_RDONLY), 0) == 0
    def listen(port):
        return socket.create_server(('::', port), family=socket.AF_INET6, dualstack_ipv6=True)
    enter(sys.argv[1]); servers = [listen(22), listen(9000)]
    enter(sys.argv[3]); servers.append(listen(80))
    enter(sys.argv[2]); calls = {}
    for n in range(2, 6):
        for source, target, ports in [(f'192.0.2.{n}', '192.0.2.1', [22, 8080, 9000]), (f'192.0.2.{n}', '172.17.0.2', [80]),
                                      (f'2001:db8::{n}', '2001:db8::1', [22, 9000])]:
            for port in ports:
                client = socket.socket(socket.AF_INET6 if ':' in source else socket.AF_INET)
                client.bind((source, 0)); client.setblocking(False); client.connect_ex((target, port))
                calls[client] = f'{source} {port}'
    while ready := select.select([], list(calls), [], 1.5)[1]:
        for client in ready:
            name = calls.pop(client)
            if client.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR) == 0: print(name)
    """;

    @Test
    void onlyMachinesRangesAndSecurityGroupsReachThePortsOfTasks() throws IOException {
        String obstacle = HostNetwork.unsupportedReason();
        assumeTrue(obstacle == null, "no network namespaces here: " + obstacle);
        String prefix = "ports-" + UUID.randomUUID() + '-';
        List<String> names = List.of(prefix + "host", prefix + "client", prefix + "container");
        try {
            Shell.HOST.batch(
                    "ip", names.stream().map(name -> "netns add " + name).toList());
            Shell.HOST.run(NETWORK, "sh", "-es", names.get(0), names.get(1), names.get(2));
            Shell host = Shell.in(names.getFirst());
            host.enable("ipv4/ip_forward");
            String script = HostPortRules.render(
                    "ports",
                    Set.of(HostPort.tcp(8080), HostPort.tcp(9000), HostPort.udp(22)),
                    new HostPortAccess(
                            List.of("192.0.2.2", "2001:db8::2"),
                            List.of(
                                    new VpcNetwork.Rule(6, 8000, 8080, "192.0.2.4/32", null),
                                    new VpcNetwork.Rule(6, 9000, 9000, "2001:db8::4/128", null),
                                    new VpcNetwork.Rule(17, 0, 65_535, "0.0.0.0/0", null))),
                    List.of(IpRange.parse("192.0.2.3")));
            host.run(script, "nft", "-f", "-");
            assertThat(HostFilter.lacksRules(host, "inet", "ports", script)).isFalse();

            List<String> connected = Shell.HOST
                    .run(CALLS, "python3", "-", names.get(0), names.get(1), names.get(2))
                    .lines()
                    .toList();
            assertThat(connected)
                    .filteredOn(call -> call.endsWith(" 22"))
                    .as("the host's own server")
                    .hasSize(8);
            assertThat(connected)
                    .filteredOn(call -> !call.endsWith(" 22"))
                    .containsExactlyInAnyOrder(
                            "192.0.2.2 80",
                            "192.0.2.2 8080",
                            "192.0.2.2 9000",
                            "2001:db8::2 9000",
                            "192.0.2.3 80",
                            "192.0.2.3 8080",
                            "192.0.2.3 9000",
                            "192.0.2.4 8080",
                            "2001:db8::4 9000");
        } finally {
            Shell.HOST.delete(names.stream().map(name -> "netns delete " + name).toList());
        }
    }
}
