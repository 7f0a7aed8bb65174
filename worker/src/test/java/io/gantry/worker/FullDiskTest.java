package io.gantry.worker;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.time.Await;
import io.vertx.core.http.ServerWebSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A whole worker whose data directory is a small file system. */
@Tag("not-quick")
final class FullDiskTest {
    @TempDir
    Path disk;

    @Test
    void theWorkerIsImpairedWhileItsDiskLacksBytesOrInodes() throws Exception {
        assumeTrue("root".equals(System.getProperty("user.name")), "only root can mount a small disk");
        run("mount -t tmpfs -o size=8m,nr_inodes=200 tmpfs \"$0\"");
        try (FakeNode node = new FakeNode();
                WorkerAgent _ = worker(node)) {
            awaitStatus(node, "\"OK\"");

            run("! cat /dev/zero >\"$0/filler\"");
            awaitStatus(node, "the disk of " + disk + " is full");

            run("cd \"$0\" && mkdir many && rm filler && cd many && ! touch $(seq 200)");
            awaitStatus(node, "the disk of " + disk + " is out of inodes");

            run("rm -r \"$0/many\"");
            awaitStatus(node, "\"OK\"");
        } finally {
            run("umount -l \"$0\"");
        }
    }

    @Test
    void aTaskIsStoppedOnAFullDisk() throws Exception {
        assumeTrue("root".equals(System.getProperty("user.name")), "only root can mount a small disk");
        String arn = "arn:aws:ecs:us-east-1:1:task/demo/t1";
        // Its records are longer than the rest of a page.
        AcsContainer web = AcsContainer.of("web", "host")
                .command(List.of("sleep", "60"))
                .environment(Map.of("LONG", "x".repeat(10_000)))
                .build();
        run("mount -t tmpfs -o size=32m tmpfs \"$0\"");
        try (FakeNode node = new FakeNode();
                WorkerAgent _ = worker(node)) {
            ServerWebSocket socket = node.connection();
            WorkerAgentTest.send(
                    socket,
                    1,
                    AcsTask.run(arn, "web", "1").containers(List.of(web)).build());
            assertThat(node.report().path("status").asString()).isEqualTo("RUNNING");
            run("! cat /dev/zero >\"$0/filler\"");

            WorkerAgentTest.send(socket, 2, AcsTask.stop(arn));

            JsonNode report = node.report();
            while (!report.path("status").asString().equals("STOPPED")) {
                report = node.report();
            }
            assertThat(ProcessHandle.current().descendants())
                    .noneMatch(each -> each.info().commandLine().orElse("").endsWith("sleep 60"));
        } finally {
            run("umount -l \"$0\"");
        }
    }

    private WorkerAgent worker(FakeNode node) {
        Map<String, String> settings = Map.of(
                "GANTRY_DATA_DIR", disk.toString(),
                "GANTRY_ENDPOINTS", node.uri().toString(),
                "GANTRY_CLUSTER", "demo",
                "GANTRY_ENGINE", "process",
                "GANTRY_ACCESS_KEY_ID", "AK",
                "GANTRY_SECRET_ACCESS_KEY", "secret",
                "GANTRY_METADATA_PORT", "0",
                "GANTRY_INTROSPECTION_PORT", "0",
                "GANTRY_LINK_LOCAL_ENDPOINT", "false");
        return WorkerAgent.start(WorkerConfig.from(settings::get));
    }

    private static void awaitStatus(FakeNode node, String text) {
        Await.seconds(30)
                .everyMillis(0)
                .until(
                        text,
                        () -> String.valueOf(node.telemetry.poll(1, SECONDS)).contains(text));
    }

    private void run(String script) throws Exception {
        Process shell = new ProcessBuilder("sh", "-c", script, disk.toString())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        assertThat(shell.waitFor()).as(script).isZero();
    }
}
