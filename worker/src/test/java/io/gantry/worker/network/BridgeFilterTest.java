package io.gantry.worker.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A host that routes between two accounts, each in a network namespace. */
@Tag("not-quick")
class BridgeFilterTest {
    /** Echo requests with one id are one connection to conntrack. */
    private static final String PING = """
    import select, socket, sys
    s = socket.socket(type=socket.SOCK_RAW, proto=socket.IPPROTO_ICMP)
    s.sendto(bytes.fromhex('0800f7fe00010000'), ('10.0.2.2', 0))
    print(len(select.select([s], [], [], float(sys.argv[1]))[0]))
    """;

    private final String prefix = "bridges-" + UUID.randomUUID() + '-';

    private boolean isAnswered(String seconds) throws IOException {
        return Shell.in(prefix + 1).run(PING, "python3", "-", seconds).strip().equals("1");
    }

    @Test
    void restoredRulesBlockAConnectionThatBeganAfterAFlush() throws IOException {
        String obstacle = HostNetwork.unsupportedReason();
        assumeTrue(obstacle == null, "no network namespaces here: " + obstacle);
        List<String> names = List.of(prefix + 0, prefix + 1, prefix + 2);
        try {
            Shell.HOST.batch(
                    "ip", names.stream().map(name -> "netns add " + name).toList());
            Shell host = Shell.in(prefix + 0);
            var filter = new BridgeFilter(host, "agent");
            List<String> accounts = List.of("1", "2");
            for (String account : accounts) {
                host.run("""
    ip link add $1 up type veth peer name eth0 netns $2
    ip address add 10.0.$3.1/24 dev $1
    ip -n $2 link set eth0 up
    ip -n $2 address add 10.0.$3.2/24 dev eth0
    ip -n $2 route add default via 10.0.$3.1
    """, "sh", "-es", filter.device(account), prefix + account, account);
            }
            host.enable("ipv4/ip_forward");
            filter.reconcile(accounts);

            host.run("""
    flush ruleset
    add table ip firewall
    add chain ip firewall input { type filter hook input priority 0; }
    add rule ip firewall input ct state established accept
    """, "nft", "-f", "-");
            assertThat(isAnswered("30")).isTrue();
            filter.reconcile(accounts);
            assertThat(isAnswered("0.5")).isFalse();
        } finally {
            Shell.HOST.delete(names.stream().map(name -> "netns delete " + name).toList());
        }
    }
}
