package io.gantry.control.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.kernel.tls.TlsFiles;
import io.gantry.control.kernel.tls.TlsMode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** Three nodes turn TLS on while clients write through each of them. */
@Tag("slow")
final class EnableTlsTest {
    private static final String DEFINITION =
            "{\"family\":\"NAME\",\"containerDefinitions\":[{\"name\":\"a\",\"image\":\"a\",\"memory\":8}]}";

    private final AtomicBoolean writing = new AtomicBoolean(true);
    private final Semaphore written = new Semaphore(0);

    @Test
    void noWriteFailsAlthoughEachStepIsAskedOfAnotherNodeAndTheLeaderChanges(@TempDir Path directory) throws Exception {
        try (var trio = new Trio(directory);
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            long deadline = System.nanoTime() + Duration.ofSeconds(60).toNanos();
            List<Future<List<String>>> writers = new ArrayList<>();
            List<String> modes = new ArrayList<>();
            try {
                for (int node : List.of(1, 2, 3)) {
                    writers.add(threads.submit(() -> write(trio, node)));
                }
                while (modes.size() < 5 && System.nanoTime() < deadline) {
                    awaitWrites();
                    var reply = trio.operate(1 + modes.size() % 3, "tls-enable", "{}");
                    if (reply.body().contains("feature level")) {
                        continue;
                    }
                    assertThat(reply.statusCode()).as(reply.body()).isEqualTo(200);
                    modes.add(JsonMapper.shared()
                            .readTree(reply.body())
                            .path("mode")
                            .asString());
                    if (modes.size() == 2) {
                        var moved = trio.operate(trio.leader(1), "transfer-leadership", "{}");
                        assertThat(moved.statusCode()).as(moved.body()).isEqualTo(200);
                    }
                }
                awaitWrites();
            } finally {
                writing.set(false);
            }

            assertThat(modes).containsExactly("OFF", "ACCEPT", "PREFER", "REQUIRE", "REQUIRE");
            for (var writer : writers) {
                assertThat(writer.get()).as("failed writes").isEmpty();
            }
            String secret = files(directory, 1).readAuthority().toSecretPem();
            for (int node : List.of(1, 2, 3)) {
                assertThat(files(directory, node).readMode()).isEqualTo(TlsMode.REQUIRE);
                assertThat(files(directory, node).readAuthority().toSecretPem()).isEqualTo(secret);
            }
            assertOnlyTlsFilesHold(directory, secret.split("BEGIN PRIVATE KEY-----\n", -1)[1].substring(0, 64));

            trio.stop(3);
            var refused = trio.operate(1, "tls-enable", "{}");
            assertThat(refused.statusCode()).as(refused.body()).isEqualTo(503);
            trio.start(3).createCluster("after-restart");
        }
    }

    private static TlsFiles files(Path directory, int node) {
        return TlsFiles.in(directory.resolve("n" + node + "/data"));
    }

    private static void assertOnlyTlsFilesHold(Path directory, String text) throws Exception {
        try (var files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertThat(Files.readString(file, StandardCharsets.ISO_8859_1).contains(text))
                        .as("%s holds the key", file)
                        .isEqualTo(file.endsWith("ca-key.pem"));
            }
        }
    }

    private void awaitWrites() throws InterruptedException {
        written.drainPermits();
        assertThat(written.tryAcquire(30, 40, TimeUnit.SECONDS))
                .as("writes go on")
                .isTrue();
    }

    /** Returns the replies that are failures; nothing is retried. */
    private List<String> write(Trio trio, int node) throws Exception {
        List<String> failures = new ArrayList<>();
        while (writing.get()) {
            var reply = trio.ecs(node, "RegisterTaskDefinition", DEFINITION.replace("NAME", "f" + node));
            if (reply.statusCode() == 200) {
                written.release();
            } else {
                failures.add(reply.body());
            }
        }
        return failures;
    }
}
