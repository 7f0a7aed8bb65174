package io.gantry.worker.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.worker.network.Shell;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The namespace from which the credentials endpoint is probed. */
@Tag("docker")
final class BridgeNamespaceTest {
    @RegisterExtension
    private final ContainerEngineFixture engine = new ContainerEngineFixture();

    @Test
    void itIsThatOfARunningContainerOfThisWorker() throws IOException, InterruptedException {
        try (var checks = new ContainerEngineChecks()) {
            assertThat(checks.bridgeNamespace(engine.agentId())).isNull();
            String address = engine.start(
                            ContainerEngineFixture.shell("idle", "sleep 100").build())
                    .ipv4();
            assertThat(new Shell(checks.bridgeNamespace(engine.agentId())).run("", "ip", "address"))
                    .contains("inet " + address + '/');
        }
    }
}
