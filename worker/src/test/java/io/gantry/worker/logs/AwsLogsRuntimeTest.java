package io.gantry.worker.logs;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsJson;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.time.Await;
import io.gantry.worker.core.Agent;
import io.gantry.worker.core.AgentAction;
import io.gantry.worker.core.AgentEvent;
import io.gantry.worker.core.AgentSettings;
import io.gantry.worker.core.AgentState;
import io.gantry.worker.core.ContainerKey;
import io.gantry.worker.core.FoundContainer;
import io.gantry.worker.runtime.ContainerRuntime;
import io.gantry.worker.runtime.LogLosses;
import io.gantry.worker.session.AccessKey;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the awslogs driver on a real runtime, which subclasses choose. */
public abstract class AwsLogsRuntimeTest {
    private final FakeLogs server = new FakeLogs();
    private final BlockingQueue<AgentEvent> events = new LinkedBlockingQueue<>();
    private final String id = UUID.randomUUID().toString();
    private final ContainerKey key = new ContainerKey("arn:aws:ecs:us-east-1:123456789012:task/demo/" + id, "web");
    protected final LogLosses losses = new LogLosses();
    private AgentState state = AgentState.EMPTY;
    private AcsTask task;
    private ContainerRuntime runtime;

    @TempDir
    private Path directory;

    protected abstract ContainerRuntime engine(Path directory, Consumer<AgentEvent> events);

    protected abstract String image();

    private void startWorker() {
        runtime = new AwsLogsRuntime(
                receiver -> engine(directory.resolve("engine"), receiver),
                events::add,
                () -> state,
                new LogsClient(server, FakeLogs.ENDPOINTS),
                new LogCredentials(
                        _ -> null,
                        () -> new AccessKey("WORKER", "secret", null),
                        () -> "arn:aws:ecs:us-east-1:123456789012:container-instance/demo/1"),
                directory.resolve("awslogs"),
                losses);
        runtime.adopt();
    }

    private void create(String script, String config, Map<String, String> extra) {
        Map<String, String> options = new HashMap<>(Map.of(
                "awslogs-group",
                "/ecs/web",
                "awslogs-region",
                "eu-west-1",
                "awslogs-stream-prefix",
                "ecs",
                "awslogs-create-group",
                "true"));
        options.putAll(extra);
        String hostConfig = AcsJson.mapper()
                .writeValueAsString(
                        Map.of("NetworkMode", "host", "LogConfig", Map.of("Type", "awslogs", "Config", options)));
        AcsContainer container = AcsContainer.of("web", image())
                .command(List.of("sh", "-c", script))
                .dockerConfig(new AcsContainer.DockerConfig("1.19", config, hostConfig))
                .build();
        task = AcsTask.run(key.taskArn(), "web", "1")
                .containers(List.of(container))
                .build();
        startWorker();
        state = new Agent(AgentSettings.defaults())
                .step(state, new AgentEvent.Assigned(task), 0)
                .state();
        runtime.create(new AgentAction.Create(key, task, container));
    }

    protected final void run(String script, String config, Map<String, String> options) throws InterruptedException {
        create(script, config, options);
        runtime.start(new AgentAction.Start(key, await(AgentEvent.Created.class).runtimeId()));
    }

    protected final <T extends AgentEvent> T await(Class<T> type) throws InterruptedException {
        while (true) {
            AgentEvent event = events.poll(60, TimeUnit.SECONDS);
            if (type.isInstance(event)) {
                return type.cast(event);
            }
            assertThat(event).isNotNull().isNotInstanceOf(AgentEvent.Failed.class);
        }
    }

    protected static void until(Callable<Boolean> condition) {
        Await.seconds(60).everyMillis(20).until("the condition", condition);
    }

    /** Makes the server store only the first word of each event. */
    protected final void keepFirstWords() {
        server.stored = message -> message.split(" ", 2)[0];
    }

    protected final void setOutage(boolean down) {
        server.down = down;
    }

    protected final List<String> messages() {
        return server.messages("ecs/web/" + id);
    }

    @AfterEach
    final void removeTask() throws InterruptedException {
        runtime.close();
        // The engine alone removes without waiting for the shipper.
        try (ContainerRuntime engine = engine(directory.resolve("engine"), _ -> {})) {
            for (FoundContainer found : engine.adopt()) {
                engine.removeStray(new AgentAction.RemoveStray(key, found.runtimeId()));
                until(() -> isRemoved(found.runtimeId()));
            }
        }
    }

    protected abstract boolean isRemoved(String runtimeId);

    protected final Path engineDirectory() {
        return directory.resolve("engine");
    }

    @Test
    final void shipsEverythingBeforeReportingTheExit() throws InterruptedException {
        run("echo one; echo two >&2; printf '%040000d\\n' 0; printf last", null, Map.of());
        await(AgentEvent.Exited.class);

        assertThat(messages()).containsExactlyInAnyOrder("one", "two", "0".repeat(40_000), "last");
        assertThat(server.authorization).contains("Credential=WORKER/").contains("/eu-west-1/logs/");
    }

    @Test
    final void aMissingGroupFailsTheCreation() throws InterruptedException {
        create("true", null, Map.of("awslogs-create-group", "false"));

        assertThat(await(AgentEvent.Failed.class).error())
                .startsWith("ResourceInitializationError: ")
                .contains("/ecs/web", "ResourceNotFoundException");
    }

    @Test
    final void shipsAnOpenMultilineEventWhileTheContainerRuns() throws InterruptedException {
        run("printf 'E 1\\n at a\\nE 2\\n at b\\n'; sleep 100", null, Map.of("awslogs-multiline-pattern", "^E"));
        until(() -> messages().size() == 2);

        assertThat(messages()).containsExactly("E 1\n at a\n", "E 2\n at b\n");
    }

    @Test
    final void restartsLostResponsesAndAFullQuotaLoseAndDoubleNothing() throws InterruptedException {
        run(
                "for i in 0 1 2 3 4 5; do seq ${i}0001 $((i + 1))0000; echo e$i >&2; sleep 0.3; done; sleep 100",
                null,
                Map.of());
        await(AgentEvent.Started.class);
        until(() -> !messages().isEmpty());
        server.loseResponses = true;
        restartAfterNextPut();
        server.loseResponses = false;
        server.quotaFull = true;
        restartAfterNextPut();
        server.quotaFull = false;
        restartAfterNextPut();
        until(() -> messages().size() >= 60_006);

        assertThat(messages().stream().filter(line -> line.startsWith("e")))
                .containsExactly("e0", "e1", "e2", "e3", "e4", "e5");
        assertThat(messages().stream()
                        .filter(line -> !line.startsWith("e"))
                        .mapToInt(Integer::parseInt)
                        .toArray())
                .isEqualTo(IntStream.rangeClosed(1, 60_000).toArray());
    }

    @Test
    final void theOutputOfAContainerThatEndsInAnOutageArrivesAfterARestart() throws InterruptedException {
        create("seq 1 500", null, Map.of());
        String runtimeId = await(AgentEvent.Created.class).runtimeId();
        server.down = true;
        runtime.start(new AgentAction.Start(key, runtimeId));
        await(AgentEvent.Exited.class);
        runtime.close();
        startWorker();
        server.down = false;

        until(() -> messages().size() >= 500);
        assertThat(messages().stream().mapToInt(Integer::parseInt).toArray())
                .isEqualTo(IntStream.rangeClosed(1, 500).toArray());
    }

    private void restartAfterNextPut() throws InterruptedException {
        int before = server.puts.get();
        until(() -> server.puts.get() > before || messages().size() >= 60_006);
        runtime.close();
        startWorker();
    }
}
