package io.gantry.system;

import static io.gantry.system.ScannedWorkloads.ENGINES;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Installs the three servers of "From three servers to HTTPS" with Docker, fills them, and scans them from outside. */
@Tag("https")
final class ClosedPortsIT {
    private static final Await SLOWLY = Await.seconds(600).everyMillis(3_000);

    private final List<Host> servers = new ArrayList<>();
    private Host client;

    @Test
    void anOutsideHostReachesOnlyThePortsOfTheGuide(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws Exception {
        Path images = saveEngines(directory);
        try (Hosts hosts =
                Hosts.behindRouter(directory, List.of("192.0.2.10", "198.51.100.10", "203.0.113.10", "198.18.0.10"))) {
            client = hosts.get(4);
            for (int number = 1; number <= 3; number++) {
                prepare(hosts.get(number), images);
            }
            install();
            ScannedWorkloads.start(this::operate, "gantry.invalid/site", 3, SLOWLY);

            assertOpenPorts(List.of(53, 80, 8700));
            servers.forEach(server -> server.run("ufw", "disable"));
            // The nodes' own ports accept only the installation's certificates.
            assertOpenPorts(List.of(53, 80, 8700, 8701, 8702));
            assertOnlyMachinesCallTasks();
            assertRulesReturnWithoutNodes();
        }
    }

    private static Path saveEngines(Path directory) throws Exception {
        for (String engine : ENGINES) {
            EngineContainers.provideImage(engine);
        }
        Path file = directory.resolve("engines.tar");
        EngineContainers.sh(
                "docker save -o $1 gantry.invalid/$2 gantry.invalid/$3",
                file.toString(),
                ENGINES.getFirst(),
                ENGINES.getLast());
        return file;
    }

    private void prepare(Host server, Path images) {
        server.separateSystemFiles(client.address);
        server.limit = SLOWLY.limit();
        server.environment.merge(
                "PATH", PackedProgram.directory().resolve("bin").toString(), (old, added) -> added + ':' + old);
        server.run("ufw", "--force", "enable");
        server.startContainerEngine();
        server.run("docker", "load", "-i", images.toString());
        servers.add(server);
    }

    private void install() throws IOException {
        var guide = new HttpsGuide(servers, client);
        guide.replace("acme-v02.api.letsencrypt.org", client.address);
        guide.replace("--dns-listener", "--balancer-range 127.77.0.0/24 --dns-listener");
        guide.init();
        servers.forEach(server -> guide.run("--dns-listener " + server.address));
        guide.run("--caller-reference shop");
        servers.getFirst().waiveMissingWireGuard(". ./variables");
    }

    private String operate(String commands) {
        return servers.getFirst().shell(". ./variables\n" + commands);
    }

    private void assertOpenPorts(List<Integer> named) {
        Duration silence = Duration.ofMillis(300);
        for (Host server : servers) {
            assertThat(PortScan.openPorts(client, server.address, silence))
                    .as(server.address)
                    .isEqualTo(named);
            assertThat(PortScan.openPorts(client, server.ipv6Address, silence))
                    .as(server.ipv6Address)
                    .isSubsetOf(named);
        }
    }

    /** The URLs of the second server's tasks in the network modes host and bridge. */
    private List<String> taskUrls() {
        Host server = servers.get(1);
        String published = server.shell("docker port $(docker ps -q -f name=bridge) 8080 | sed -n '1s/.*://p'");
        return Stream.of(server.address, '[' + server.ipv6Address + ']')
                .flatMap(address -> Stream.of("8080", published).map(port -> "http://" + address + ':' + port))
                .toList();
    }

    private static boolean answers(Host caller, String url) {
        return caller.attempt("curl", "-fsm3", url).code() == 0;
    }

    private void assertOnlyMachinesCallTasks() {
        assertThat(taskUrls()).allMatch(url -> answers(servers.getLast(), url)).noneMatch(url -> answers(client, url));
    }

    private void assertRulesReturnWithoutNodes() {
        servers.forEach(server -> server.shell("read -r pid _ </var/lib/gantry/control-plane.pid; kill -KILL $pid"));
        Host server = servers.get(1);
        server.shell("read -r pid _ </var/lib/gantry/worker.pid; kill -KILL $pid");
        assertOnlyMachinesCallTasks();

        server.shell("nft delete $(nft list tables | grep gantry_ports)");
        assertThat(taskUrls()).as("without the rules").allMatch(url -> answers(client, url));
        server.start("worker", "gantry", "worker", "--config", "/etc/gantry/worker.yaml");
        SLOWLY.until("the rules", () -> server.run("nft", "list", "tables").contains("gantry_ports"));
        assertOnlyMachinesCallTasks();
    }
}
