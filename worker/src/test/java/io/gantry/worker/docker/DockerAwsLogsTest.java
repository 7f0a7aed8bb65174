package io.gantry.worker.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.worker.core.AgentEvent;
import io.gantry.worker.docker.image.PullBehavior;
import io.gantry.worker.logs.AwsLogsRuntimeTest;
import io.gantry.worker.runtime.ContainerRuntime;
import io.gantry.worker.runtime.InjectedEnvironment;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("docker")
final class DockerAwsLogsTest extends AwsLogsRuntimeTest {
    @RegisterExtension
    private final ContainerEngineFixture docker = new ContainerEngineFixture();

    @Override
    protected ContainerRuntime engine(Path directory, Consumer<AgentEvent> events) {
        return DockerRuntime.connect(
                new DockerSettings(docker.agentId(), "demo", PullBehavior.PREFER_CACHED),
                InjectedEnvironment.NONE,
                events);
    }

    @Override
    protected String image() {
        return ContainerEngineFixture.IMAGE;
    }

    @Override
    protected boolean isRemoved(String runtimeId) {
        return docker.client()
                .listContainersCmd()
                .withShowAll(true)
                .withIdFilter(List.of(runtimeId))
                .exec()
                .isEmpty();
    }

    @Test
    @Tag("not-podman")
    void shipsTheOutputOfATerminal() throws InterruptedException {
        run("echo one; printf '%040000d\\n' 0; printf last", "{\"Tty\":true}", Map.of());
        await(AgentEvent.Exited.class);

        assertThat(messages()).containsExactly("one\r", "0".repeat(40_000) + '\r', "last");
    }
}
