package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.net.TestPorts;
import io.gantry.system.GantryScript.Result;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One account is at each of its limits while another works, on a node with half the default heap. */
@Tag("services")
final class TwoAccountsIT {
    private static final String TENANT = "444455556666";
    private static final Path SCRIPT =
            Path.of("src/test/clients/two-accounts.py").toAbsolutePath();
    private static final int TIMEOUT_SECONDS = 240;

    @Test
    void anAccountIsServedWhileAnotherIsAtItsLimits() throws Exception {
        Assumptions.assumeTrue("root".equals(System.getProperty("user.name")), "awsvpc needs root");
        Path directory = Files.createTempDirectory(
                Files.createDirectories(Path.of("target").toAbsolutePath()), "accounts");
        int port = TestPorts.reserve(50);
        var gantry = new GantryScript(
                directory,
                directory.resolve("home"),
                Path.of(System.getProperty("gantry.distribution")),
                Path.of(System.getProperty("java.home")),
                Map.of(
                        "GANTRY_JAVA_OPTS",
                        "-Xmx256m",
                        "GANTRY_BALANCER_RANGE",
                        "127.76.%d.0/29".formatted(port % 251),
                        "GANTRY_ATTRIBUTES",
                        Api.WORKER_NAME + "=w1,gantry.fargate-pool.account." + TENANT + "=yes"));
        try {
            Result up = gantry.run("up", "--nodes", "1", "--workers", "1", "--port", String.valueOf(port));
            assertThat(up.code()).as(up.output()).isZero();
            Result key = gantry.run("keys", "create", "--account", TENANT);
            assertThat(key.code()).as(key.output()).isZero();
            Path tenant = Files.writeString(directory.resolve("tenant"), key.output());
            Path output = directory.resolve("client.txt");
            var builder = new ProcessBuilder(
                            "python3",
                            "-u",
                            SCRIPT.toString(),
                            String.valueOf(port),
                            tenant.toString(),
                            gantry.home().resolve("data/n1/root-credentials").toString())
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile());
            builder.environment().put("AWS_EC2_METADATA_DISABLED", "true");
            Process client = builder.start();
            boolean ended = client.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            client.destroyForcibly();
            assertThat(ended && client.exitValue() == 0)
                    .as(Files.readString(output))
                    .isTrue();
        } finally {
            gantry.run("down");
        }
    }
}
