package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.gantry.common.net.TestPorts;
import io.gantry.system.GantryScript.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Clients that were written for AWS, against one installation, all at once. What each of them does is a script in
 * {@code src/test/clients}, which fails where it meets anything else than at AWS.
 */
@Tag("default")
@Isolated("Its own installation needs both cores.")
final class ClientsIT {
    private static final long LIMIT_SECONDS = 120;
    private static final Path SCRIPTS = Path.of("src/test/clients").toAbsolutePath();

    /** Where {@code gantry test} installs what comes from npm. */
    private static final Path MODULES = Path.of("target/clients").toAbsolutePath();

    @TempDir
    private static Path directory = Path.of("");

    private static final Map<Client, Process> RUNNING = new EnumMap<>(Client.class);
    private static @Nullable GantryScript gantry;

    /** The clients, each with a command of the shell that succeeds if it is installed. */
    enum Client {
        AWS_CLI("aws --version", "bash", "cli.sh"),
        PLUGIN("aws --version && session-manager-plugin --version", "python3", "plugin.py"),
        BOTO3("python3 -c 'import boto3'", "python3", "boto.py"),
        JAVASCRIPT("node -e 'require(\"@aws-sdk/client-ecs\")'", "node", "sdk.mjs");

        private final String probe;
        private final String interpreter;
        private final String script;

        Client(String probe, String interpreter, String script) {
            this.probe = probe;
            this.interpreter = interpreter;
            this.script = script;
        }

        private boolean installed() throws IOException, InterruptedException {
            return run(Map.of(), "bash", "-c", probe).waitFor() == 0;
        }

        private Process start(Map<String, String> environment) throws IOException {
            return run(environment, interpreter, SCRIPTS.resolve(script).toString());
        }

        private Process run(Map<String, String> environment, String... command) throws IOException {
            var builder = new ProcessBuilder(command)
                    .directory(Files.createDirectories(MODULES).toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(output().toFile());
            builder.environment().putAll(environment);
            return builder.start();
        }

        private Path output() {
            return directory.resolve(name() + ".txt");
        }
    }

    @BeforeAll
    static void startAll() throws Exception {
        var present = new ArrayList<Client>();
        for (Client client : Client.values()) {
            if (client.installed()) {
                present.add(client);
            }
        }
        if (present.isEmpty()) {
            return;
        }
        Path home = directory.resolve("installation");
        int port = TestPorts.reserve(50);
        gantry = GantryScript.packed(directory, home);
        Result up = gantry.run(("up --engine process --nodes 1 --workers 1 --port " + port).split(" "));
        assertThat(up.code()).as(up.output()).isZero();
        Map<String, String> environment = Map.of(
                "AWS_ENDPOINT_URL",
                "http://127.0.0.1:" + port,
                "AWS_REGION",
                "us-east-1",
                "AWS_DEFAULT_REGION",
                "us-east-1",
                "AWS_SHARED_CREDENTIALS_FILE",
                home.resolve("data/n1/root-credentials").toString());
        for (Client client : present) {
            RUNNING.put(client, client.start(environment));
        }
    }

    @AfterAll
    static void stopAll() throws Exception {
        RUNNING.values().forEach(Process::destroyForcibly);
        if (gantry != null) {
            gantry.run("down", "--wipe");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aClientMeetsWhatItMeetsAtAws(Client client) throws Exception {
        assumeTrue(RUNNING.containsKey(client), () -> client + " is not installed");
        Process process = Objects.requireNonNull(RUNNING.get(client));
        boolean ended = process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS);
        String output = Files.readString(client.output());
        assertThat(ended).as(output).isTrue();
        assertThat(process.exitValue()).as(output).isZero();
    }
}
