package io.gantry.worker.docker;

import static io.gantry.worker.dataplane.OneTaskProxy.endpoint;
import static io.gantry.worker.docker.ContainerEngineFixture.shell;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.traffic.ServiceConnectNamespace.AppProtocol;
import io.gantry.common.traffic.ServiceConnectNamespace.Client;
import io.gantry.worker.core.RuntimeFacts;
import io.gantry.worker.dataplane.OneTaskProxy;
import io.gantry.worker.network.NetworkSettings.Mode;
import io.gantry.worker.network.OneTaskVpc;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Tag("docker")
final class ServiceConnectContainersTest {
    /** Listens on the port of an alias, and records whether the alias was there at its start. */
    private static final AcsContainer WEB = shell(
                    "web",
                    "echo hello >/data/index.html; grep -cw back /etc/hosts >/data/first; exec httpd -f -p 8080 -h /data")
            .build();

    @RegisterExtension
    private final ContainerEngineFixture engine = new ContainerEngineFixture();

    @TempDir
    Path directory;

    @Test
    void containersCallAliasesThatWereThereAndThatCameLater() throws Exception {
        AcsContainer caller = shell(
                        "caller",
                        "until grep -q db.shop /etc/hosts; do sleep 0.1; done; wget -qO- http://back:8080/first http://db.shop:5432/;"
                                + " wget -qO- http://db.shop:8080/ 2>&1; wget -qO- http://back:8080/ 2>&1; true")
                .build();
        try (var vpc = new OneTaskVpc(Mode.ENFORCED, directory)) {
            engine.restart(vpc.networks().tasks(), OneTaskVpc.ENDPOINT);
            AcsTask task = engine.task(WEB, caller).networkMode("awsvpc").build();
            try (var proxy = new OneTaskProxy(vpc, task.arn(), directory)) {
                var back = endpoint("back", 8080, AppProtocol.HTTP, 8080);
                proxy.serve(back);
                vpc.describe(task.arn());
                engine.start(task, WEB);
                ContainerEngineFixture.until(
                        "the server listens", () -> vpc.get(8080).endsWith("hello\n"));
                proxy.serve(endpoint("db.shop", 5432, AppProtocol.TCP, 9000), back);

                assertThat(engine.output(task, caller))
                        .isEqualTo(
                                "1\nhello\nwget: can't connect to remote host (127.255.0.2): Connection refused\nhello\n");
            }
        }
    }

    @Test
    void aWorkerThatEmulatesAwsvpcSaysWhyTheTaskFails() throws Exception {
        try (var vpc = new OneTaskVpc(Mode.EMULATED, directory)) {
            engine.restart(vpc.networks().tasks(), OneTaskVpc.ENDPOINT);
            AcsTask task = engine.task(WEB).networkMode("awsvpc").build();
            try (var proxy = new OneTaskProxy(vpc, task.arn(), directory)) {
                proxy.serve();
                vpc.describe(task.arn());

                assertThat(engine.failure(task, WEB))
                        .startsWith("ResourceInitializationError: ")
                        .contains("Service Connect needs a worker that runs as root");
            }
        }
    }

    private AcsTask bridged(AcsContainer... containers) {
        return engine.task(containers)
                .attachments(List.of(AcsTask.Attachment.SERVICE_CONNECT))
                .build();
    }

    private OneTaskProxy bridgeProxy(OneTaskVpc vpc, boolean foreign) {
        return new OneTaskProxy(vpc, new Client(engine.key(WEB).taskId(), "", List.of(), foreign));
    }

    @Test
    void eachBridgeContainerKeepsItsNetworkSettingsAndOnlyTheOwnAccountCallsFromTheHost() throws Exception {
        assertBridgeCalls("back", List.of());
    }

    @Test
    @Tag("not-podman")
    void aBridgeContainerKeepsItsLinks() throws Exception {
        assertBridgeCalls("peer", List.of("web:peer"));
    }

    private void assertBridgeCalls(String serverName, List<String> links) throws Exception {
        AcsContainer server = shell("web", "echo hello >/data/index.html; exec httpd -f -p 80 -h /data")
                .portMappings(List.of(new AcsContainer.PortMapping(80, 0, null, "tcp")))
                .build();
        AcsContainer caller = shell(
                        "caller",
                        "until wget -qO- http://"
                                + serverName
                                + "/ 2>/dev/null; do sleep 0.1; done; wget -qO- http://back/; hostname; grep -c extra /etc/hosts; grep -c 127.0.0.9 /etc/resolv.conf; wget -qO- http://vpc/ 2>&1 | grep -o 502")
                .links(links)
                .dockerConfig(new AcsContainer.DockerConfig(
                        "1.19",
                        "{\"Hostname\":\"named\"}",
                        "{\"ExtraHosts\":[\"extra:127.0.0.8\"],\"Dns\":[\"127.0.0.9\"]}"))
                .build();
        AcsContainer stranger =
                shell("stranger", "wget -qO- http://back/ 2>&1; true").build();
        try (var vpc = new OneTaskVpc(Mode.ENFORCED, directory);
                var proxy = bridgeProxy(vpc, false)) {
            engine.restart(vpc.networks().tasks(), OneTaskVpc.ENDPOINT);
            AcsTask task = bridged(server, caller);
            proxy.serve();
            RuntimeFacts facts = engine.start(task, server);
            assertThat(facts.ipv4()).isNotEmpty();
            var back =
                    OneTaskProxy.published("back", facts.bindings().getFirst().hostPort());
            // The task has no network interface from which to call the second.
            proxy.serve(back, endpoint("vpc", 80, AppProtocol.HTTP, 80));
            assertThat(engine.output(task, caller)).isEqualTo("hello\nhello\nnamed\n1\n1\n502\n");

            engine.nextTask("210987654321");
            try (var foreign = bridgeProxy(vpc, true)) {
                foreign.serve(back);
                assertThat(engine.output(bridged(stranger), stranger)).contains("502");
            }
        }
    }
}
