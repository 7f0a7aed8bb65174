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
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("docker")
final class DockerAwsLogsTest extends AwsLogsRuntimeTest {
    @RegisterExtension
    private final ContainerEngineFixture docker = new ContainerEngineFixture();

    @Override
    protected ContainerRuntime engine(Path directory, Consumer<AgentEvent> events) {
        // The fixture's own runtime kills the containers of its agent that it does not know.
        return DockerRuntime.connect(
                new DockerSettings(docker.agentId() + "-logs", "demo", PullBehavior.PREFER_CACHED),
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

    /** Numbered lines of 400 MB in all, which is more than the engine's files hold. */
    private static final String BURST =
            "awk 'BEGIN { while (length(x) < 8000) x = x \"0123456789\"; for (i = 0; i < 50000; i++) print i, x }'";

    @Test
    @Tag("not-podman")
    @Tag("faults")
    void blockingModeDeliversEveryLineOfABurst() throws InterruptedException {
        keepFirstWords();
        run(BURST, null, Map.of("mode", "blocking"));
        // The container runs for as long as shipping takes, so each wait is for a part.
        for (int lines = 1_000; lines <= 50_000; lines += 1_000) {
            int expected = lines;
            until(() -> messages().size() >= expected);
        }
        await(AgentEvent.Exited.class);

        assertThat(messages().stream().mapToInt(Integer::parseInt).toArray())
                .isEqualTo(IntStream.range(0, 50_000).toArray());
    }

    @Test
    @Tag("not-podman")
    @Tag("faults")
    void anOutageDoesNotBlockTheContainerAndLeavesAMarkedGap() throws InterruptedException {
        keepFirstWords();
        run("echo first; sleep 2; " + BURST, null, Map.of("mode", "blocking"));
        until(() -> !messages().isEmpty());
        setOutage(true);
        await(AgentEvent.Exited.class);
        setOutage(false);
        until(() -> messages().contains("49999"));

        List<String> messages = messages();
        int gap = messages.indexOf("[gantry]");
        assertThat(gap).isPositive();
        assertThat(messages.subList(1, gap)).isEqualTo(numbers(0, gap - 1));
        assertThat(messages.subList(gap + 1, messages.size()))
                .isEqualTo(numbers(50_000 - (messages.size() - gap - 1), 50_000));
        assertThat(losses.gaps().sum()).isEqualTo(1);
    }

    private static List<String> numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(Integer::toString).toList();
    }
}
