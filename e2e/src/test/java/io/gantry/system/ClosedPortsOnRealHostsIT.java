package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Fills two workers in virtual machines, and scans them from another host of their LAN, with firewalls and without. */
@Tag("vm")
final class ClosedPortsOnRealHostsIT {
    private static final Await SLOWLY =
            Await.slowly(VirtualMachine.LIMIT.multipliedBy(3)).everyMillis(20_000);
    private static final int SSH = 22;

    /** Longer than the first two retransmissions, as an emulated machine drops packets. */
    private static final Duration SILENCE = Duration.ofSeconds(4);

    private VmInstallation installation;
    private Host client;

    @Test
    void anOutsideHostReachesOnlySshAndThePublicBalancer(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws Exception {
        try (var started = new VmInstallation(directory.resolve("lan"))) {
            installation = started;
            client = new Host(directory.resolve("client"), "10.99.0.50");
            try {
                client.limit = VirtualMachine.LIMIT;
                client.connect(installation.lan, VmInstallation.BRIDGE);
                installation.start();
                installation.provideEngines(ScannedWorkloads.ENGINES);
                ScannedWorkloads.start(installation.lan::shell, VmInstallation.IMAGE, 2, SLOWLY);

                assertClosed();
                installation.machines.getFirst().run("ufw disable");
                installation.machines.getLast().run("systemctl stop firewalld");
                assertClosed();
                assertThat(taskUrls()).allMatch(url -> answers(installation.lan, url));
            } finally {
                client.close();
            }
        }
    }

    private void assertClosed() {
        installation.onBoth(machine -> assertThat(PortScan.openPorts(client, machine.address, SILENCE))
                .as(machine.address)
                .containsExactly(SSH));
        SLOWLY.until("the public balancer", () -> answers(client, balancer("front80") + ":80"));
        assertThat(answers(client, balancer("front81") + ":81"))
                .as("the internal balancer")
                .isFalse();
    }

    private String balancer(String name) {
        return installation
                .aws("elbv2", "describe-load-balancers", "--names", name)
                .at("/LoadBalancers/0/DNSName")
                .asString();
    }

    /** Of the tasks in the network modes host and bridge. */
    private List<String> taskUrls() {
        return installation.machines.stream()
                .flatMap(machine -> Stream.of(
                                "8080",
                                machine.run("docker port $(docker ps -q -f name=bridge) 8080 | sed -n '1s/.*://p'"))
                        .map(port -> machine.address + ':' + port))
                .toList();
    }

    private static boolean answers(Host caller, String url) {
        return caller.attempt("curl", "-fsm20", url).code() == 0;
    }
}
