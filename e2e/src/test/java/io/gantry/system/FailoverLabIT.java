package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.net.TestPorts;
import io.gantry.common.time.Await;
import io.gantry.launcher.client.Finder;
import io.gantry.launcher.lab.result.ExperimentResult;
import io.gantry.launcher.local.Distribution;
import io.gantry.launcher.local.Installation;
import io.gantry.launcher.local.Layout;
import io.gantry.launcher.local.Session;
import io.gantry.launcher.local.Supervisor;
import io.gantry.system.GantryScript.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.ecs.model.UpdateServiceRequest;
import software.amazon.awssdk.services.ecs.model.UpdateServiceResponse;

/** The example experiment on the quickstart's service. */
@Tag("failover")
final class FailoverLabIT {
    private static final String ZONE_LOSS =
            Path.of("../examples/experiments/zone-loss.yaml").toAbsolutePath().toString();

    /** As in a fresh checkout: without a class cache, so every process starts cold. */
    private static final Path PROGRAM = Path.of(System.getProperty("gantry.distribution"));

    @TempDir
    private Path directory;

    private Result gantry(String... arguments) throws IOException, InterruptedException {
        return new GantryScript(
                        directory,
                        directory.resolve("home"),
                        PROGRAM,
                        Path.of(System.getProperty("java.home")),
                        Map.of("GANTRY_IAM", "strict"))
                .run(arguments);
    }

    @AfterEach
    void down() throws Exception {
        gantry("down", "--wipe");
    }

    @Test
    void twoTasksSurviveAZoneLossButOneDoesNot() throws Exception {
        Result quickstart = gantry("quickstart", "--nodes", "1", "--port", String.valueOf(TestPorts.reserve(50)));
        assertThat(quickstart.code()).as(quickstart.output()).isZero();
        var layout = new Layout(directory.resolve("home"));
        var session = new Session(Installation.open(layout), new Supervisor(layout, new Distribution(PROGRAM)));

        ExperimentResult passed = zoneLoss(0);
        assertThat(quickstart.output()).contains(passed.url().replaceFirst("/$", ""));
        assertThat(passed.seconds())
                .anyMatch(second -> new ExperimentResult.TaskCount(1, 2)
                        .equals(second.tasks().get("hello")));
        assertThat(directory.resolve("zone-loss.html")).content().contains("lose-zone");

        session.api()
                .call(
                        UpdateServiceRequest.builder()
                                .service("hello")
                                .desiredCount(1)
                                .build(),
                        UpdateServiceResponse.class);
        Await.PROCESSES.until("one task", () -> {
            var service = session.remote().reader().service("default", "hello");
            return service.runningCount() == 1 && service.pendingCount() == 0;
        });
        ExperimentResult failed = zoneLoss(1);
        assertThat(failed.totals().errors()).as("over 5 s at 20 a second").isGreaterThan(100);

        healEndsTheFaultOfAKilledCommand(session);
    }

    private ExperimentResult zoneLoss(int exitCode) throws Exception {
        Result run = gantry("chaos", "run", ZONE_LOSS, "--json");
        assertThat(run.code()).as(run.output()).isEqualTo(exitCode);
        return resultOf(run);
    }

    static ExperimentResult resultOf(Result run) {
        return ExperimentResult.fromJson(run.output()
                .lines()
                .filter(line -> line.startsWith("{"))
                .findFirst()
                .orElseThrow());
    }

    private void healEndsTheFaultOfAKilledCommand(Session session) throws Exception {
        Path file = Files.writeString(
                directory.resolve("long.yaml"),
                "{name: long, service: hello, faults: [{kind: lose-worker, worker: w2, at: 0s, duration: 30m}], expect: {p99: 1s}}");
        var finder = new Finder(session.remote().reader(), "default");
        Await.PROCESSES.until("w2 is back", () -> finder.worker("w2").agentConnected());
        var command = new FutureTask<>(() -> gantry("chaos", "run", file.toString()));
        Thread.startVirtualThread(command);
        try {
            Await.PROCESSES.until("w2 is lost", () -> !finder.worker("w2").agentConnected() || command.isDone());
        } finally {
            ProcessHandle.current()
                    .descendants()
                    .filter(process -> process.info().commandLine().orElse("").contains(file.toString()))
                    .forEach(ProcessHandle::destroyForcibly);
        }
        assertThat(command.get().code()).as(command.get().output()).isEqualTo(128 + 9);

        assertThat(gantry("chaos", "heal").output()).containsPattern("left-over experiment EXP\\w+ stopped");
        Await.PROCESSES.until("w2 runs again", () -> finder.worker("w2").agentConnected());
        assertThat(gantry("chaos", "heal").output()).contains("nothing to undo");
    }
}
