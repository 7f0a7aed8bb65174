package io.gantry.worker.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.worker.network.WiredBalancerNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs keepalived in a network namespace of its own; needs root. */
@Tag("slow")
final class KeepalivedTest {
    /** Starts a keepalived, and replaces it once it is master. */
    public static final class Takeover {
        private Takeover() {}

        public static void main(String[] directories) throws Exception {
            var node = new BalancerNode("node", "10.0.0.97", List.of(), List.of(), null);
            for (String name : directories) {
                Path directory = Files.createDirectories(Path.of(name));
                var keepalived = new Keepalived(directory);
                Await.seconds(90).until("a master or an error", () -> {
                    keepalived.reconcile(List.of(new WiredBalancerNode(node, null, "eth0")), true);
                    return keepalived.error() != null
                            || (Files.readString(directory.resolve("keepalived.log"))
                                            .contains("Entering MASTER")
                                    && Files.readString(directory.resolve("keepalived.conf"))
                                            .contains("priority 150"));
                });
                Thread.sleep(500);
                Keepalived.abandon(directory).close();
                Await.seconds(90).everyMillis(10).until("keepalived ends", () -> !Keepalived.runsIn(directory));
            }
        }
    }

    @Test
    @Timeout(90)
    void aSuccessorIsMasterAtOnceAndTheAddressIsNeverHandedOver(@TempDir Path directory) throws Exception {
        Path old = directory.resolve("old");
        Path successor = directory.resolve("successor");
        // As after a power cut, when the stored process ids belong to other programs.
        Files.createDirectories(old);
        Files.writeString(old.resolve("keepalived.pid"), ProcessHandle.current().pid() + "\n");
        Files.write(old.resolve("vrrp.pid"), new byte[5]);
        Process takeover = new ProcessBuilder(
                        "unshare",
                        "--net",
                        "sh",
                        "-ec",
                        "ip link add eth0 type veth peer name peer; ip link set peer up; ip link set eth0 up; ip address add 10.0.0.2/24 dev eth0; exec \"$@\"",
                        "sh",
                        System.getProperty("java.home") + "/bin/java",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Takeover.class.getName(),
                        old.toString(),
                        successor.toString())
                .inheritIO()
                .start();
        try {
            assertThat(takeover.waitFor()).isZero();
        } finally {
            takeover.destroyForcibly();
        }

        assertThat(old.resolve("keepalived.log"))
                .content()
                .contains("Entering BACKUP", "Entering MASTER")
                .doesNotContain("sent 0 priority", "Stopped");
        assertThat(successor.resolve("keepalived.log"))
                .content()
                .contains("Entering MASTER")
                .doesNotContain("Entering BACKUP");
    }
}
