package io.gantry.launcher.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.config.Settings;
import io.gantry.control.config.ControlPlaneConfig;
import io.gantry.control.kernel.tls.CertificateAuthority;
import io.gantry.launcher.local.HostFiles;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.Progress;
import io.gantry.worker.WorkerConfig;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class FirewallTest {
    private static final List<Opening> WORKER = Opening.ofWorker(
            WorkerConfig.from(Map.of(
                    "GANTRY_DATA_DIR",
                    "/nonexistent",
                    "GANTRY_AWSVPC",
                    "auto",
                    "GANTRY_TUNNEL_ADDRESS",
                    "10.0.0.2",
                    "GANTRY_BALANCER_RANGE",
                    "10.0.0.224/28")::get),
            List.of("10.0.0.0/24"),
            8700);

    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private final Progress progress = new Progress(new PrintStream(printed, true, StandardCharsets.UTF_8));
    private final List<String> commands = new ArrayList<>();

    private void reload() {
        commands.add("reload");
    }

    private Ufw ufw(String added) {
        return new Ufw(
                arguments -> {
                    String command = String.join(" ", arguments);
                    if (!command.equals("show added")) {
                        commands.add(command);
                    }
                    return "Added user rules (see 'ufw status' for running firewall):\n" + added;
                },
                progress);
    }

    @Test
    void ufwAdmitsAWorkersPortsOnlyFromWhereTheyAreNeeded() {
        ufw("(None)\n").admit("gantry-worker", WORKER);
        assertThat(commands)
                .allMatch(command -> command.endsWith(" comment gantry-worker"))
                .map(command -> command.replace(" comment gantry-worker", ""))
                .containsExactlyInAnyOrder(
                        "allow in on docker0 to any port 51679 proto tcp",
                        "allow in on podman0 to any port 51679 proto tcp",
                        "allow in on gvpc+ to any port 51679 proto tcp",
                        "allow in on docker0 to any port 8700 proto tcp",
                        "allow in on podman0 to any port 8700 proto tcp",
                        "allow in on gvpc+ to any port 8700 proto tcp",
                        "allow in on gvpc+ to any port 53 proto tcp",
                        "allow in on gvpc+ to any port 53 proto udp",
                        "allow from 10.0.0.0/24 to any port 8703:8704 proto udp",
                        "allow from 10.0.0.0/24 to 224.0.0.178",
                        "allow to 10.0.0.224/28 port 61000:65499 proto tcp",
                        "allow to 10.0.0.224/28 port 61000:65499 proto udp");
        assertThat(printed.toString(StandardCharsets.UTF_8)).contains(commands);
    }

    @Test
    void listenersAreOpenedAtTheLocalAddressesOfBothFamilies(@TempDir Path directory) throws IOException {
        List<Opening> openings = Opening.ofWorker(
                WorkerConfig.from(Map.of(
                        "GANTRY_DATA_DIR",
                        "/nonexistent",
                        "GANTRY_AWSVPC",
                        "auto",
                        "GANTRY_TUNNEL_ADDRESS",
                        "10.0.0.2",
                        "GANTRY_BALANCER_ADDRESSES",
                        "192.0.2.5=10.0.0.2, 2001:DB8:0:0::5, 127.0.0.2")::get),
                List.of(),
                0);
        ufw("ufw allow to 2001:db8::5 port 61000:65499 proto udp comment 'w'\n").admit("w", openings);
        assertThat(commands)
                .filteredOn(command -> !command.startsWith("allow in on"))
                .containsExactlyInAnyOrder(
                        "allow to 10.0.0.2 port 61000:65499 proto tcp comment w",
                        "allow to 10.0.0.2 port 61000:65499 proto udp comment w",
                        "allow to 2001:db8::5 port 61000:65499 proto tcp comment w");

        new Firewalld(directory, progress).admit("w", openings, this::reload);
        assertThat(directory.resolve("policies/w.xml"))
                .content()
                .contains(
                        "<rule family=\"ipv4\"><destination address=\"10.0.0.2\"/><port port=\"61000-65499\" protocol=\"tcp\"/>",
                        "<rule family=\"ipv6\"><destination address=\"2001:db8::5\"/><port port=\"61000-65499\" protocol=\"udp\"/>");
    }

    @Test
    void aRangeOfClientsClosesTheApiToAllOthersButPeers() {
        ufw("ufw allow 8700/tcp comment 'n'\n")
                .admit("n", Opening.ofNode(8700, List.of("10.0.0.0/24"), List.of("10.9.0.0/16")));
        assertThat(commands)
                .containsExactlyInAnyOrder(
                        "delete allow 8700/tcp",
                        "allow from 10.9.0.0/16 to any port 8700 proto tcp comment n",
                        "allow from 10.0.0.0/24 to any port 8700 proto tcp comment n",
                        "allow from 10.0.0.0/24 to any port 8701:8702 proto tcp comment n");
    }

    @Test
    void rangesAreWrittenAsUfwPrintsThem() {
        ufw("ufw allow 8700/tcp comment 'n'\nufw allow from 10.0.0.7 to any port 8700 proto tcp comment 'n'\n")
                .admit("n", Opening.ofNode(8700, List.of(), List.of("0.0.0.0/0", "10.0.0.7/32")));
        assertThat(commands).isEmpty();
    }

    @Test
    void theSourceAddressZeroDoesNotAdmitEveryAddress() {
        ufw("").admit("n", Opening.ofNode(8700, List.of("0.0.0.0/32"), List.of()));
        assertThat(commands)
                .containsExactly(
                        "allow 8700/tcp comment n", "allow from 0.0.0.0 to any port 8701:8702 proto tcp comment n");
    }

    private String join(Path root, String... options) throws IOException {
        var changes = CommandLine.populateCommand(new HostChangeOptions(), options);
        changes.validate();
        Path policy = Files.createDirectories(root.resolve("etc/firewalld")).resolve("policies/gantry-node.xml");
        var files = new HostFiles(root);
        files.writeAuthority(CertificateAuthority.generate(Instant.now()).certificate());
        changes.applyForNode(
                files,
                ControlPlaneConfig.from(Settings.of(null, Map.of("GANTRY_DATA_DIR", root.toString()))),
                List.of(),
                progress);
        return Files.readString(policy);
    }

    @Test
    void aRangeHoldsUntilItIsDeletedFromItsFile(@TempDir Path root) throws IOException {
        String api = "<source address=\"%s\"/><port port=\"8700\"";
        join(root, "--peer-range", "10.1.0.0/16");
        String narrow = join(root, "--client-range", "10.9.0.0/16");
        assertThat(narrow)
                .contains(api.formatted("10.1.0.0/16"), api.formatted("10.9.0.0/16"))
                .doesNotContain("ipv4\"><port");
        assertThat(join(root)).isEqualTo(narrow);

        Files.writeString(root.resolve("etc/gantry/peer-ranges"), "\uFEFF# racks\r\n\r\n 10.2.0.0/16 # new\r\n");
        assertThat(join(root)).contains(api.formatted("10.2.0.0/16")).doesNotContain("10.1.0.0");
        assertThatThrownBy(() -> join(root, "--no-host-changes", "--client-range", "10.9.0.0/16"))
                .hasMessageContaining("--no-host-changes");
    }

    @Test
    void theOperatorsRulesOfUfwAreNeitherTakenOverNorDeleted() {
        Ufw ufw = ufw("""
                        ufw allow 8700/tcp comment 'mine'
                        ufw allow from 10.0.0.0/24 to any port 8701:8702 proto tcp comment 'gantry-node'
                        ufw allow in on gvpc+ to any port 53 proto udp comment 'gantry-worker'
                        """);
        ufw.admit("gantry-node", Opening.ofNode(8700, List.of("10.0.0.0/24"), List.of()));
        assertThat(commands).isEmpty();
        ufw.remove("gantry-node");
        assertThat(commands).containsExactly("delete allow from 10.0.0.0/24 to any port 8701:8702 proto tcp");
    }

    @Test
    void firewalldNarrowsTheApiUnlessItsReloadFails(@TempDir Path directory) throws IOException {
        var firewalld = new Firewalld(directory, progress);
        Path policy = directory.resolve("policies/n.xml");
        firewalld.admit("n", Opening.ofNode(8700, List.of(), List.of()), this::reload);
        String open = Files.readString(policy);
        List<Opening> narrow = Opening.ofNode(8700, List.of(), List.of("10.9.0.0/16"));
        Runnable failing = () -> {
            throw new Failure("INVALID_ZONE");
        };
        assertThatThrownBy(() -> firewalld.admit("n", narrow, failing)).hasMessage("INVALID_ZONE");
        assertThatThrownBy(() -> firewalld.admit("w", WORKER, failing)).hasMessage("INVALID_ZONE");
        assertThat(policy).hasContent(open);
        assertThat(firewalld.remove("w")).isFalse();

        firewalld.admit("n", narrow, this::reload);
        assertThat(policy).content().containsOnlyOnce("<rule ").contains("10.9.0.0/16");
    }

    @Test
    void firewalldHasTheLatestRulesAndIsLeftAsItWas(@TempDir Path directory) throws IOException {
        var firewalld = new Firewalld(directory, progress);
        firewalld.admit("gantry-node", Opening.ofNode(8700, List.of("10.1.0.0/16"), List.of()), this::reload);
        List<Opening> both = Opening.ofNode(8700, List.of("10.1.0.0/16", "10.0.0.7"), List.of());
        firewalld.admit("gantry-node", both, this::reload);
        firewalld.admit("gantry-node", both, this::reload);
        assertThat(commands).as("no reload without a change").hasSize(2);
        assertThat(directory.resolve("policies/gantry-node.xml")).hasContent("""
                        <policy target="CONTINUE">
                          <ingress-zone name="ANY"/>
                          <egress-zone name="HOST"/>
                          <rule family="ipv4"><port port="8700" protocol="tcp"/><accept/></rule>
                          <rule family="ipv4"><source address="10.1.0.0/16"/><port port="8701-8702" protocol="tcp"/><accept/></rule>
                          <rule family="ipv4"><source address="10.0.0.7"/><port port="8701-8702" protocol="tcp"/><accept/></rule>
                        </policy>
                        """);

        firewalld.admit("gantry-worker", WORKER, this::reload);
        assertThat(directory.resolve("zones/gantry-worker-vpc.xml")).content().contains("gvpc+", "51679");
        assertThat(firewalld.remove("gantry-node") && firewalld.remove("gantry-worker"))
                .isTrue();
        try (var files = Files.walk(directory)) {
            assertThat(files.filter(Files::isRegularFile)).isEmpty();
        }
    }
}
