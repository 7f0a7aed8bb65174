package io.gantry.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.config.Settings;
import io.gantry.common.net.TestPorts;
import io.gantry.common.time.Await;
import io.gantry.control.ControlPlane;
import io.gantry.control.config.ControlPlaneConfig;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.ssm.SsmClient;

/** The launcher's commands against three nodes in this process. */
@Tag("slow")
class KeyRotationTest {
    private static final String FIRST_KEY =
            "[default]\naws_access_key_id = AKIDEXAMPLE\naws_secret_access_key = example-secret\n";

    @TempDir
    Path directory;

    private final int port = TestPorts.reserve(9);
    private final Map<Integer, ControlPlane> nodes = new HashMap<>();

    private record Result(int status, String output) {}

    @BeforeEach
    void startAll() throws Exception {
        for (int node = 0; node < 3; node++) {
            Files.createDirectories(file(node, ""));
            Files.writeString(file(node, "root-credentials"), FIRST_KEY);
            start(node);
        }
        retry(() -> put(Region.US_EAST_1, "first", "one"));
    }

    @AfterEach
    void stop() {
        nodes.values().forEach(ControlPlane::close);
    }

    private Path file(int node, String name) {
        return directory.resolve("n" + node).resolve(name);
    }

    private void start(int node) throws Exception {
        var settings = Map.of(
                "GANTRY_NODE_ID",
                "n" + node,
                "GANTRY_DATA_DIR",
                file(node, "").toString(),
                "GANTRY_PEERS",
                "n0=127.0.0.1:%d,n1=127.0.0.1:%d,n2=127.0.0.1:%d".formatted(port, port + 3, port + 6));
        var config = ControlPlaneConfig.from(Settings.of(null, settings));
        nodes.put(node, retry(() -> ControlPlane.start(config)));
    }

    private static <T> T retry(Callable<T> call) {
        return Await.seconds(60)
                .ignoring(SdkException.class, IOException.class, AssertionError.class)
                .value("the call succeeds", call, _ -> true);
    }

    private Result keys(String credentials, String... arguments) throws IOException {
        Path key = Files.writeString(directory.resolve("credentials"), credentials);
        var all = new ArrayList<>(List.of("keys"));
        all.addAll(List.of(arguments));
        all.addAll(List.of("--endpoint", "127.0.0.1:" + port, "--credentials", key.toString()));
        all.addAll(List.of("--region", "us-east-1"));
        var output = new ByteArrayOutputStream();
        PrintStream before = System.out;
        System.setOut(new PrintStream(output, true, UTF_8));
        try {
            int status = GantryCommand.commandLine()
                    .setErr(new PrintWriter(output, true, UTF_8))
                    .execute(all.toArray(String[]::new));
            return new Result(status, output.toString(UTF_8));
        } finally {
            System.setOut(before);
        }
    }

    private SsmClient ssm(int node, Region region) {
        return SsmClient.builder()
                .region(region)
                .endpointOverride(URI.create("http://127.0.0.1:" + (port + 3 * node)))
                .credentialsProvider(
                        StaticCredentialsProvider.create(AwsBasicCredentials.create("AKIDEXAMPLE", "example-secret")))
                .build();
    }

    private long put(Region region, String name, String value) {
        try (SsmClient ssm = ssm(1, region)) {
            return ssm.putParameter(
                            r -> r.name(name).value(value).type("String").overwrite(true))
                    .version();
        }
    }

    private String get(int node, Region region, String name) {
        try (SsmClient ssm = ssm(node, region)) {
            return ssm.getParameter(r -> r.name(name)).parameter().value();
        }
    }

    @Test
    void afterRotationTheNewSecretsKeyAloneOpensEveryValue() throws Exception {
        put(Region.US_EAST_1, "first", "two");
        put(Region.EU_WEST_1, "elsewhere", "three");
        List<String> oldKeys = Files.readAllLines(file(1, "secrets-key"));
        nodes.remove(2).close();
        retry(() -> assertThat(keys(FIRST_KEY, "rotate-secrets").output()).contains("1 of the"));
        assertThat(Files.readAllLines(file(1, "secrets-key"))).isEqualTo(oldKeys);
        start(2);
        retry(() -> get(2, Region.US_EAST_1, "first"));

        var rotated = new AtomicBoolean();
        var writer = CompletableFuture.supplyAsync(
                () -> {
                    int count = 0;
                    do {
                        put(Region.US_EAST_1, "p" + count, "v" + count);
                        count++;
                    } while (!rotated.get() && count < 500);
                    return count;
                },
                task -> Thread.ofPlatform().start(task));
        Result result = keys(FIRST_KEY, "rotate-secrets");
        rotated.set(true);
        assertThat(result.status()).as(result.output()).isZero();
        int written = writer.join();

        for (int node = 0; node < 3; node++) {
            List<String> keys = Files.readAllLines(file(node, "secrets-key"));
            assertThat(keys).hasSize(2).containsAll(oldKeys);
            assertThat(oldKeys).doesNotContain(keys.getLast());
            Files.writeString(file(node, "secrets-key"), keys.getLast());
        }
        assertThat(get(0, Region.US_EAST_1, "first:1")).isEqualTo("one");
        assertThat(get(1, Region.US_EAST_1, "first")).isEqualTo("two");
        assertThat(get(2, Region.EU_WEST_1, "elsewhere")).isEqualTo("three");
        for (int i = 0; i < written; i++) {
            assertThat(get(0, Region.US_EAST_1, "p" + i)).isEqualTo("v" + i);
        }
    }

    @Test
    void theOldRootKeyLastsOnlyForItsGracePeriodAndEveryNodeFollows() throws Exception {
        assertThat(keys(FIRST_KEY, "rotate-root", "--grace", "31d").output()).contains("30 days");
        String second = rotateRoot(FIRST_KEY, "--grace", "1h");
        assertThat(get(2, Region.US_EAST_1, "first")).isEqualTo("one");
        assertThat(keys(FIRST_KEY, "list").status()).isZero();
        assertThat(keys(FIRST_KEY, "rotate-root").output()).contains("Only the current root key");

        nodes.remove(2).close();
        retry(() -> assertThat(keys(second, "list").status()).isZero());
        String third = rotateRoot(second);
        assertThat(keys(FIRST_KEY, "list").status()).isNotZero();
        assertThat(keys(second, "list").status()).isNotZero();
        start(2);
        for (int node = 0; node < 3; node++) {
            Path file = file(node, "root-credentials");
            retry(() -> assertThat(Files.readString(file)).isEqualTo(third));
        }
        // This needs a call to every other node.
        retry(() -> assertThat(keys(third, "rotate-secrets").status()).isZero());
    }

    private String rotateRoot(String credentials, String... options) throws IOException {
        var arguments = new ArrayList<>(List.of("rotate-root"));
        arguments.addAll(List.of(options));
        Result result = keys(credentials, arguments.toArray(String[]::new));
        assertThat(result.status()).as(result.output()).isZero();
        // The nodes log to the same stream.
        String key = result.output().substring(result.output().indexOf("[default]"));
        return String.join("\n", key.lines().limit(3).toList()) + '\n';
    }
}
