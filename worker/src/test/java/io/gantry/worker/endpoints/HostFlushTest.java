package io.gantry.worker.endpoints;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.dns.DnsConfig;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.time.Await;
import io.gantry.common.time.Clock;
import io.gantry.common.time.LoopThread;
import io.gantry.common.traffic.BalancerConfig;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.worker.endpoints.http.HttpFront;
import io.gantry.worker.endpoints.http.Reply;
import io.gantry.worker.network.DataPlane;
import io.gantry.worker.network.NetworkSettings;
import io.gantry.worker.network.Shell;
import io.gantry.worker.network.VpcNetworks;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A worker's own timers, without a control plane, in a network namespace; needs root. */
@Tag("slow")
final class HostFlushTest {
    private static final int PORT = 61_063;
    private static final String DESCRIBE = """
            for table in gantry_61063 gantry_61063_balancers; do nft list table ip $table; done
            iptables -S FORWARD; iptables -t nat -S; ip -4 -oneline address | cut -d: -f2-
            cat /proc/sys/net/ipv4/ip_forward /proc/sys/net/ipv4/ip_nonlocal_bind
            """;

    /** Hosts a balancer node and 169.254.170.2, and wipes the host. */
    public static final class Host {
        private Host() {}

        public static void main(String[] directory) throws Exception {
            int status = 1;
            try {
                run(Path.of(directory[0]));
                status = 0;
            } catch (Exception | AssertionError failure) {
                System.err.println(failure);
            } finally {
                DataPlane.remove(PORT);
                System.exit(status);
            }
        }

        private static void run(Path directory) throws Exception {
            var host = new Shell(null);
            var front = new HttpFront(Vertx.vertx(), _ -> Reply.text(200, "gantry 1"), null, "t");
            var machine = new LinuxMachine("169.254.170.2", 51_679, Clock.system());
            new SharedAddress("169.254.170.2", 80, machine, front, "gantry 1", new LoopThread("t")).begin();
            var settings = new NetworkSettings(
                    NetworkSettings.Mode.ENFORCED, "192.0.2.1", PORT, 1500, null, null, List.of(), null);
            try (var networks = new VpcNetworks(settings, directory, () -> 51_679)) {
                hostBalancer(networks);
                String before = host.run(DESCRIBE, "sh");
                assertThat(before).contains("masquerade", "jump listeners", "GANTRY", "169.254.170.2:51679");

                host.run("""
                        nft flush ruleset; ip address del 169.254.170.2/32 dev lo
                        ip address flush label 'gvpc*'; cd /proc/sys/net/ipv4
                        echo 0 | tee ip_forward ip_nonlocal_bind
                        """, "sh", "-e");

                assertThat(host.run(DESCRIBE, "sh")).isNotEqualTo(before);
                Await.seconds(10)
                        .everyMillis(500)
                        .value("the earlier state: " + before, () -> host.run(DESCRIBE, "sh"), before::equals);
                assertThat(host.run(DESCRIBE, "sh")).isEqualTo(before);
            }
        }

        private static void hostBalancer(VpcNetworks networks) throws InterruptedException {
            var eni = new VpcNetwork.Interface(
                    "eni-1", "node", "192.0.2.1:" + PORT, "10.9.1.5", "10.9.1.0/24", null, false, List.of());
            networks.update(
                    List.of(new VpcNetwork("vpc-1", 7, List.of("10.9.0.0/16"), List.of(eni), List.of())),
                    DnsConfig.NONE);
            var config =
                    new BalancerConfig("arn", BalancerConfig.Type.NETWORK, "vpc-1", Map.of(), List.of(), List.of());
            var node = new BalancerNode("node", "192.0.2.97", List.of(), List.of(), config);
            assertThat(networks.listeners().wire(List.of(node), new HashMap<>()))
                    .hasSize(1);
        }
    }

    @Test
    @Timeout(90)
    void aWorkerRestoresTheHostWithinTenSeconds(@TempDir Path directory) throws Exception {
        Process host = new ProcessBuilder(
                        "unshare",
                        "--net",
                        "sh",
                        "-ec",
                        "ip link add eth0 up type veth peer name peer; ip link set peer up; ip link set lo up; ip address add 192.0.2.1/24 dev eth0; exec \"$@\"",
                        "sh",
                        System.getProperty("java.home") + "/bin/java",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Host.class.getName(),
                        directory.toString())
                .inheritIO()
                .start();
        try {
            assertThat(host.waitFor()).isZero();
        } finally {
            host.destroyForcibly();
        }
    }
}
