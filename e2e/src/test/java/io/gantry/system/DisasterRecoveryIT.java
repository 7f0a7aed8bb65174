package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.net.TestPorts;
import io.gantry.common.volume.TestCephServices;
import io.gantry.system.GantryScript.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The manual's disaster drill, and a restore from the embedded store. */
final class DisasterRecoveryIT {
    private static final Path SCRIPT =
            Path.of("src/test/clients/disaster-drill.sh").toAbsolutePath();
    private static final String KEY = "AKIDEXAMPLE";
    private static final String SECRET = "example-secret";
    private static final int INSTALLATION_PORTS = 50;

    @TempDir
    Path directory;

    private GantryScript gantry() {
        return new GantryScript(
                directory,
                directory.resolve("home"),
                Path.of(System.getProperty("gantry.distribution")),
                Path.of(System.getProperty("java.home")));
    }

    @Test
    @Tag("default")
    void theManualShowsTheCommandsThatAreRun() throws IOException {
        List<String> parts = Pattern.compile("(?s)# BEGIN\n(.*?)# END")
                .matcher(Files.readString(SCRIPT))
                .results()
                .map(part -> part.group(1))
                .toList();
        assertThat(parts).hasSizeGreaterThan(2);
        assertThat(Files.readString(Path.of("../docs/operations/disaster-recovery.md")))
                .containsSubsequence(parts);
    }

    @Test
    @Tag("storage")
    void everythingIsBackAfterAllMachinesAreWiped() throws Exception {
        int s3Port = TestPorts.reserve(SeaweedFs.PORTS);
        try (var _ = new SeaweedFs(directory, s3Port, KEY, SECRET)) {
            wipeAndRestore(s3Port);
        }
    }

    @Test
    @Tag("ceph")
    void everythingIsBackFromTheGatewayOfCeph() throws Exception {
        try (var ceph = new TestCephServices(directory.resolve("ceph"))) {
            wipeAndRestore(ceph.startGateway(KEY, SECRET));
        }
    }

    private void wipeAndRestore(int s3Port) throws Exception {
        try {
            SeaweedFs.createBucket(s3Port, KEY, SECRET).close();
            String output = drill("http://127.0.0.1:" + s3Port + "/bucket/gantry");
            Matcher before =
                    Pattern.compile("(?m)^before: swordfish ([0-9a-f-]{36})$").matcher(output);
            assertThat(before.find()).as(output).isTrue();
            assertThat(output).contains("after: swordfish " + before.group(1), "file: " + before.group(1));
        } finally {
            gantry().run("down", "--wipe");
        }
    }

    private String drill(String store) throws IOException, InterruptedException {
        Path log = directory.resolve("drill.log");
        var builder = new ProcessBuilder("bash", SCRIPT.toString())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("AWS_"));
        builder.environment()
                .putAll(Map.of(
                        "DRILL_GANTRY",
                                Path.of(System.getProperty("gantry.script"))
                                        .toAbsolutePath()
                                        .toString(),
                        "DRILL_PORT", String.valueOf(TestPorts.reserve(INSTALLATION_PORTS)),
                        "GANTRY_HOME", gantry().home().toString(),
                        "GANTRY_DISTRIBUTION", gantry().program().toString(),
                        "GANTRY_JAVA_HOME", gantry().java().toString(),
                        "GANTRY_OBJECT_STORE", store,
                        "GANTRY_OBJECT_STORE_ACCESS_KEY", KEY,
                        "GANTRY_OBJECT_STORE_SECRET_KEY", SECRET));
        Process process = builder.start();
        boolean ended = process.waitFor(15, TimeUnit.MINUTES);
        process.destroyForcibly();
        String output = Files.readString(log);
        assertThat(ended && process.exitValue() == 0).as(output).isTrue();
        return output;
    }

    @Test
    @Tag("storage")
    void aCopyOfTheEmbeddedStoreIsRestored() throws Exception {
        String port = String.valueOf(TestPorts.reserve(10));
        Path node = gantry().home().resolve("data/n1");
        try {
            succeed("up", "--port", port, "--nodes", "1", "--workers", "0");
            assertThat(fail("backup", "verify")).contains("the store has no backup");
            String rootKey = Files.readString(node.resolve("root-credentials"));
            succeed("backup", "create");
            assertThat(succeed("backup", "verify")).contains("is intact");
            assertThat(fail("backup", "restore")).contains("holds the data of a node");
            succeed("down");
            Files.move(node.resolve("blobs"), directory.resolve("blobs"));
            Files.move(node.resolve("secrets-key"), directory.resolve("key"));
            succeed("down", "--wipe");

            assertThat(fail("backup", "restore", "--blobs", "blobs")).contains("--secrets-key");
            succeed(
                    "backup",
                    "restore",
                    "--blobs",
                    "blobs",
                    "--secrets-key",
                    "key",
                    "--port",
                    port,
                    "--nodes",
                    "1",
                    "--workers",
                    "0");
            succeed("up");
            assertThat(node.resolve("root-credentials")).hasContent(rootKey);
            assertThat(succeed("backup", "verify")).contains("is intact");
        } finally {
            gantry().run("down", "--wipe");
        }
    }

    private String succeed(String... arguments) throws IOException, InterruptedException {
        Result result = gantry().run(arguments);
        assertThat(result.code()).as(result.output()).isZero();
        return result.output();
    }

    private String fail(String... arguments) throws IOException, InterruptedException {
        Result result = gantry().run(arguments);
        assertThat(result.code()).as(result.output()).isOne();
        return result.output();
    }
}
