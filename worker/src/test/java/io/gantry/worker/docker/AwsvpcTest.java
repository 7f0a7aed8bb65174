package io.gantry.worker.docker;

import static io.gantry.worker.docker.ContainerEngineFixture.shell;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsTask;
import io.gantry.worker.network.NetworkSettings.Mode;
import io.gantry.worker.network.OneTaskVpc;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Tag("docker")
final class AwsvpcTest {
    private static final AcsContainer WEB = shell(
                    "web", "echo hello > /data/index.html; httpd -p 8081 -h /data; exec httpd -f -p 8080 -h /data")
            .dockerConfig(ContainerEngineFixture.hostConfig("{\"NetworkMode\":\"awsvpc\"}"))
            .portMappings(List.of(new AcsContainer.PortMapping(8080, 8080, null, "tcp")))
            .build();

    @RegisterExtension
    private final ContainerEngineFixture engine = new ContainerEngineFixture();

    @TempDir
    Path directory;

    private AcsTask start(OneTaskVpc vpc, AcsContainer sidecar) throws InterruptedException {
        engine.restart(vpc.networks().tasks(), OneTaskVpc.ENDPOINT);
        AcsTask task = engine.task(WEB, sidecar).networkMode("awsvpc").build();
        vpc.describe(task.arn());
        assertThat(engine.start(task, WEB).bindings()).isEmpty();
        ContainerEngineFixture.until(
                "the public address answers", () -> vpc.get(8080).endsWith("hello\n"));
        return task;
    }

    @Test
    void containersShareAnInterfaceBehindTheirSecurityGroup() throws Exception {
        AcsContainer sidecar = shell(
                        "sidecar",
                        "wget -qO- http://127.0.0.1:8081; wget -qO- http://$ENDPOINT; hostname -i;"
                                + " grep nameserver /etc/resolv.conf; ip -o -4 addr show eth0")
                .build();
        try (var vpc = new OneTaskVpc(Mode.ENFORCED, directory)) {
            assertThat(engine.output(start(vpc, sidecar), sidecar))
                    .startsWith("hello\nmetadata\n10.9.1.5\nnameserver 10.9.0.2\n")
                    .contains("inet 10.9.1.5/24");
            assertThat(vpc.get(8081)).isEmpty();
        }
    }

    @Test
    void emulationPublishesThePortMappingsOnThePublicAddress() throws Exception {
        AcsContainer sidecar =
                shell("sidecar", "wget -qO- http://127.0.0.1:8081").build();
        try (var vpc = new OneTaskVpc(Mode.EMULATED, directory)) {
            assertThat(vpc.networks().attributes())
                    .isEqualTo(Map.of("gantry.network.mode", "emulated", "gantry.network.address", "127.0.0.1"));
            assertThat(engine.output(start(vpc, sidecar), sidecar)).isEqualTo("hello\n");
        }
    }

    @Test
    void aWorkerWithoutAwsvpcRejectsTheTask() throws Exception {
        assertThat(engine.failure(engine.task(WEB).networkMode("awsvpc").build(), WEB))
                .startsWith("ResourceInitializationError: ")
                .contains("awsvpc is disabled");
    }
}
