package io.gantry.worker.docker;

import static io.gantry.worker.docker.ContainerEngineFixture.shell;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsJson;
import io.gantry.common.acs.AcsVolume;
import io.gantry.common.model.VpcNetwork;
import io.gantry.worker.core.RuntimeFacts;
import io.gantry.worker.network.NetworkSettings.Mode;
import io.gantry.worker.network.OneTaskVpc;
import io.gantry.worker.network.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Real containers of three accounts on one worker. Each serves "hello" on port 8080. */
@Tag("docker")
final class AccountNetworksTest {
    private static final String OWN = "123456789012";
    private static final String RED = "111111111111";
    private static final String BLUE = "222222222222";
    private static final AcsContainer WEB = shell(
                    "web",
                    "echo hello >/data/index.html; httpd -p 8080 -h /data; echo ready; trap exit TERM; sleep 999 & wait")
            .portMappings(List.of(new AcsContainer.PortMapping(8080, 0, null, "tcp")))
            .build();

    @RegisterExtension
    private final ContainerEngineFixture engine = new ContainerEngineFixture();

    @TempDir
    Path directory;

    private RuntimeFacts start(String account) throws InterruptedException {
        engine.nextTask(account);
        return ready(engine.start(WEB));
    }

    private RuntimeFacts start(String account, OneTaskVpc vpc) throws InterruptedException {
        engine.restart(vpc.networks().tasks(), OneTaskVpc.ENDPOINT);
        engine.nextTask(account);
        vpc.describe(engine.arn(), List.of(new VpcNetwork.Rule(-1, -1, -1, "0.0.0.0/0", null)), !account.equals(OWN));
        return ready(engine.start(engine.task(WEB).networkMode("awsvpc").build(), WEB));
    }

    private RuntimeFacts ready(RuntimeFacts started) {
        ContainerEngineFixture.until(
                "it serves", () -> engine.log(started.runtimeId()).contains("ready"));
        return started;
    }

    private String in(RuntimeFacts container, String script) throws IOException {
        long pid = engine.inspect(container.runtimeId()).getState().getPidLong();
        return new Shell(Path.of("/proc/" + pid + "/ns/net"))
                .run("", "sh", "-c", script)
                .strip();
    }

    private boolean reaches(RuntimeFacts from, String address) throws IOException {
        return in(from, "curl -s --noproxy '*' --connect-timeout 0.5 -m 20 http://" + address + " || true")
                .equals("hello");
    }

    private boolean reaches(RuntimeFacts from, RuntimeFacts to) throws IOException {
        assertThat(to.ipv4()).isNotNull();
        return reaches(from, to.ipv4() + ":8080");
    }

    private String network(RuntimeFacts container) {
        return engine.inspect(container.runtimeId())
                .getNetworkSettings()
                .getNetworks()
                .keySet()
                .iterator()
                .next();
    }

    private static String nft(String command) throws IOException {
        return new Shell(null).run("", "nft", command);
    }

    @Test
    void bridgeTasksReachOnlyTheirOwnAccountAndPublishedPorts() throws Exception {
        List<String> accounts = List.of(OWN, OWN, RED, RED, BLUE);
        List<RuntimeFacts> tasks = new ArrayList<>();
        for (String account : accounts) {
            tasks.add(start(account));
        }
        for (int from : List.of(0, 2, 4)) {
            for (int to : List.of(1, 3, 4)) {
                assertThat(reaches(tasks.get(from), tasks.get(to)))
                        .as("%d to %d", from, to)
                        .isEqualTo(accounts.get(from).equals(accounts.get(to)));
            }
        }
        assertThat(network(tasks.getFirst())).isIn("bridge", "podman");
        RuntimeFacts red = tasks.get(2);
        String gateway = in(red, "ip route show default | cut -d' ' -f3");
        assertThat(reaches(
                        red, gateway + ':' + tasks.get(3).bindings().getFirst().hostPort()))
                .isTrue();
        assertThat(new Shell(null).run("", "ip", "route", "get", red.ipv4()))
                .as("the prefix that host firewalls admit")
                .contains("dev gvpc");
    }

    @ParameterizedTest
    @CsvSource({"ENFORCED," + OWN, "ENFORCED," + BLUE, "EMULATED," + BLUE})
    void awsvpcTasksReachNoBridgeOfAnotherAccount(Mode mode, String account) throws Exception {
        RuntimeFacts own = start(OWN);
        RuntimeFacts red = start(RED);
        try (var vpc = new OneTaskVpc(mode, directory)) {
            RuntimeFacts task = start(account, vpc);
            assertThat(reaches(task, red)).isFalse();
            if (!account.equals(OWN)) {
                assertThat(reaches(task, own)).isFalse();
            }
            if (mode == Mode.ENFORCED) {
                // As a load balancer reaches its targets.
                String host = BridgeAddress.of(engine.client());
                for (RuntimeFacts target : List.of(own, red)) {
                    assertThat(reaches(
                                    task,
                                    host + ':' + target.bindings().getFirst().hostPort()))
                            .isTrue();
                }
            }
        }
    }

    @Test
    void aRestartedWorkerRepairsTheRulesAndRemovesUnusedNetworks() throws Exception {
        RuntimeFacts own = start(OWN);
        RuntimeFacts red = start(RED);
        String network = network(red);
        String device = network.substring(network.lastIndexOf('-') + 1);
        engine.restart();
        String rules = nft("list ruleset");
        String table = Stream.of(rules.split("table ip ", -1))
                .filter(each -> each.startsWith("gantry_accounts_") && each.contains(device))
                .findAny()
                .orElseThrow()
                .split(" ", 2)[0];
        nft("flush table ip " + table);
        ContainerEngineFixture.until(
                "the rules are back", () -> nft("list table ip " + table).contains(device));
        assertThat(reaches(red, red)).isTrue();
        assertThat(reaches(own, red)).isFalse();

        engine.client().removeContainerCmd(red.runtimeId()).withForce(true).exec();
        engine.runtime().cleanUp(() -> List.of(engine.task(WEB).build()));
        assertThat(engine.client().listNetworksCmd().exec())
                .anyMatch(each -> each.getName().equals(network));
        engine.runtime().cleanUp(List::of);
        assertThat(engine.client().listNetworksCmd().exec())
                .noneMatch(each -> each.getName().equals(network));
        assertThat(nft("list tables")).doesNotContain(table);
    }

    private static List<AcsVolume> volume(String members) {
        return List.of(AcsJson.mapper().readValue('{' + members.replace('\'', '"') + '}', AcsVolume.class));
    }

    @Test
    void anotherAccountGetsNoSharedVolume() throws Exception {
        engine.nextTask(RED);
        String name = engine.volumeName();
        var shared = volume("'name':'"
                + name
                + "','type':'docker','dockerVolumeConfiguration':{'scope':'shared','autoprovision':true}");
        assertThat(engine.failure(engine.task(WEB).volumes(shared).build(), WEB))
                .contains("worker's own account");
        assertThat(engine.volumeExists(name)).isFalse();
    }

    @Test
    void metadataDoesNotRevealTheAgentIdInAMountPoint() throws Exception {
        Path source = Files.createDirectory(directory.resolve(engine.agentId() + ".task.0"));
        AcsContainer container = shell("app", "true")
                .mountPoints(List.of(new AcsContainer.MountPoint("v", "/data", false)))
                .build();
        var mounted = volume("'name':'v','type':'host','host':{'sourcePath':'" + source + "'}");
        assertThat(engine.start(engine.task(container).volumes(mounted).build(), container)
                        .details()
                        .mounts())
                .extracting(RuntimeFacts.Mount::source)
                .containsExactly(directory + "/task.0");
    }
}
