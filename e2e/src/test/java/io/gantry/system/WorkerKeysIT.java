package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.net.TestPorts;
import io.gantry.common.time.Await;
import io.gantry.system.GantryScript.Result;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("hosts")
final class WorkerKeysIT {
    private static String run(GantryScript gantry, String... arguments) throws IOException, InterruptedException {
        Result result = gantry.run(arguments);
        assertThat(result.code()).as(result.output()).isZero();
        return result.output();
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Test
    void upGivesAnExistingWorkerAKeyThatCanBeRevoked(@TempDir Path directory) throws Exception {
        Path home = directory.resolve("home");
        var gantry = new GantryScript(
                directory,
                home,
                Path.of(System.getProperty("gantry.distribution")),
                Path.of(System.getProperty("java.home")));
        try {
            run(
                    gantry,
                    "up",
                    "--nodes",
                    "1",
                    "--workers",
                    "1",
                    "--engine",
                    "process",
                    "--port",
                    String.valueOf(TestPorts.reserve(20)));
            String instance = run(gantry, "workers")
                    .lines()
                    .filter(line -> line.contains(" w1 "))
                    .findFirst()
                    .orElseThrow()
                    .substring(0, 32);
            Path key = home.resolve("data/w1/credentials");
            Files.delete(key);
            run(gantry, "up");
            assertThat(read(home.resolve("conf/w1.yaml")))
                    .contains(key.toString())
                    .doesNotContain("root-credentials");
            assertThat(run(gantry, "workers", "keys").lines().filter(line -> line.contains(" w1 ")))
                    .singleElement()
                    .asString()
                    .contains(instance, "valid");
            assertThat(gantry.run("keys", "list", "--credentials", key.toString())
                            .output())
                    .contains("worker/w1 is not authorized");

            run(gantry, "workers", "revoke", "w1");
            Await.PROCESSES.until(
                    "the worker's log", () -> read(home.resolve("logs/w1.log")).contains("this worker was revoked"));
            assertThat(run(gantry, "workers")).contains("w1 (" + instance + ") was revoked");
            assertThat(run(gantry, "up")).contains("w1 was revoked");
            assertThat(run(gantry, "restart", "w1")).contains("w1 was revoked");
        } finally {
            gantry.run("down");
        }
    }
}
