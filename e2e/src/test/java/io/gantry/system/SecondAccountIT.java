package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.net.TestPorts;
import io.gantry.system.GantryScript.Result;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** RDS, ElastiCache, SQS and Lambda work in another account and another region than the worker's own. */
@Tag("databases")
final class SecondAccountIT {
    private static final String TENANT = "444455556666";
    private static final Path SCRIPT =
            Path.of("src/test/clients/managed-services.py").toAbsolutePath();
    private static final int PORT = TestPorts.reserve(50);
    private static final int TIMEOUT_MINUTES = 10;

    private static GantryScript gantry;

    @BeforeAll
    static void start() throws Exception {
        Path directory = Files.createTempDirectory(
                Files.createDirectories(Path.of("target").toAbsolutePath()), "tenant");
        gantry = GantryScript.packed(
                directory,
                directory.resolve("home"),
                Map.of(
                        "GANTRY_BALANCER_RANGE",
                        "127.75.%d.0/29".formatted(PORT % 251),
                        "GANTRY_ATTRIBUTES",
                        Api.WORKER_NAME + "=w1,gantry.fargate-pool.account." + TENANT + "=yes"));
        Databases.buildImages(gantry, "postgres", "valkey", "nodejs:24");
        run("up", "--nodes", "1", "--workers", "1", "--port", String.valueOf(PORT));
        run("waivers", "add", "volume-encryption");
    }

    @AfterAll
    static void stop() throws Exception {
        run("down");
    }

    private static String run(String... arguments) throws Exception {
        Result result = gantry.run(arguments);
        assertThat(result.code()).as(result.output()).isZero();
        return result.output();
    }

    @Test
    void inASecondAccount() throws Exception {
        useServices(
                "eu-west-1",
                Files.writeString(gantry.directory().resolve("tenant"), run("keys", "create", "--account", TENANT)));
    }

    @Test
    void inASecondRegion() throws Exception {
        useServices("eu-north-1", gantry.home().resolve("data/n1/root-credentials"));
    }

    private static void useServices(String region, Path credentials) throws Exception {
        Path output = gantry.directory().resolve(region + ".txt");
        var builder = new ProcessBuilder(
                        "python3", "-u", SCRIPT.toString(), "http://127.0.0.1:" + PORT, region, credentials.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().put("AWS_EC2_METADATA_DISABLED", "true");
        Process client = builder.start();
        boolean ended = client.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES);
        client.destroyForcibly();

        assertThat(ended && client.exitValue() == 0)
                .as(Files.readString(output))
                .isTrue();
    }
}
