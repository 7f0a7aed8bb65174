package io.gantry.worker.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.doctor.Finding;
import io.gantry.common.net.TestPorts;
import io.gantry.common.traffic.BalancerConfig;
import io.gantry.common.traffic.BalancerConfig.Protocol;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.common.traffic.SharedPort;
import io.gantry.worker.WorkerChecks;
import io.gantry.worker.WorkerConfig;
import io.gantry.worker.dataplane.DataPlaneProcess;
import io.gantry.worker.network.WiredBalancerNode;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** This JVM stands for the other program. */
final class ListenerChecksTest {
    private static final String HOLDER =
            "java (pid %d) holds ".formatted(ProcessHandle.current().pid());

    @TempDir
    Path directory;

    private final int port = TestPorts.reserve(1);

    /** Leaves out the findings about this machine's web server, if it has one. */
    private List<String> errors(String setting, String value) {
        var config = WorkerConfig.from(Map.of(
                "GANTRY_DATA_DIR", directory.toString(), "GANTRY_AWSVPC", "emulated", "GANTRY_" + setting, value)::get);
        return WorkerChecks.listeners(config).run().stream()
                .filter(Finding::breaksTasks)
                .map(Finding::message)
                .toList();
    }

    private void desireListener(Protocol protocol) throws IOException {
        var shared = new BalancerNode.Shared("000000000000", List.of(), List.of(new SharedPort(port, protocol)), true);
        var config = new BalancerConfig("arn", BalancerConfig.Type.NETWORK, "vpc", Map.of(), List.of(), List.of());
        new DataPlaneProcess(directory)
                .desire(
                        1,
                        List.of(new WiredBalancerNode(
                                new BalancerNode("b", "", List.of(), List.of("b"), config, shared), null, null)),
                        List.of());
    }

    @Test
    void theHolderOfAListenersPortIsNamedForItsAddressAndProtocolOnly() throws IOException {
        Files.createDirectory(directory.resolve("data-plane"));
        try (var _ = new ServerSocket(port, 1, InetAddress.ofLiteral("::1"));
                var _ = new DatagramSocket(port, InetAddress.ofLiteral("127.0.0.2"))) {
            assertThat(errors("BALANCER_ADDRESSES", "::1"))
                    .as("no listener needs the port")
                    .isEmpty();
            desireListener(Protocol.TCP);
            assertThat(errors("BALANCER_ADDRESSES", "127.0.0.2")).isEmpty();
            assertThat(errors("BALANCER_ADDRESSES", "127.0.0.2,::1"))
                    .singleElement()
                    .asString()
                    .startsWith(HOLDER + "TCP " + port + " of ::1");
            desireListener(Protocol.UDP);
            assertThat(errors("BALANCER_ADDRESSES", "127.0.0.3,::1")).isEmpty();
            assertThat(errors("BALANCER_ADDRESSES", "192.0.2.5=127.0.0.2"))
                    .singleElement()
                    .asString()
                    .startsWith(HOLDER + "UDP " + port + " of 127.0.0.2");
        }
        assertThat(errors("BALANCER_ADDRESSES", "127.0.0.2,::1")).isEmpty();
    }

    @Test
    void aProgramOnAllAddressesHoldsThePortOfTheNameServer() throws IOException {
        try (var _ = new ServerSocket(port)) {
            assertThat(errors("DNS_LISTENER", "127.0.0.2:" + port))
                    .singleElement()
                    .asString()
                    .startsWith(HOLDER + "TCP " + port + " of 127.0.0.2");
        }
    }

    @Test
    void anAddressThatTheMachineLacksIsAnError() {
        assertThat(errors("BALANCER_ADDRESSES", "192.0.2.5=127.0.0.2,192.0.2.6,2001:db8::6"))
                .containsExactly(
                        "balancer-addresses lists 192.0.2.6, which this machine does not have",
                        "balancer-addresses lists 2001:db8::6, which this machine does not have");
    }
}
