package io.gantry.system;

import static io.gantry.system.Host.gantry;
import static io.gantry.system.HostsInstallation.MACHINES;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Follows "Turn TLS on" of docs/security/tls.md on three hosts, while a client writes. */
@Tag("hosts")
final class EnableTlsIT {
    private static final String DEFINITION = """
            {"family":"hello","executionRoleArn":"arn:aws:iam::000000000000:role/execution",
             "containerDefinitions":[{"name":"main","image":"host","memory":16,
              "command":["sh","-c","echo got $GREETING; exec sleep 600"],
              "secrets":[{"name":"GREETING","valueFrom":"/greeting"}],
              "logConfiguration":{"logDriver":"awslogs","options":{"awslogs-group":"hello",
               "awslogs-region":"us-east-1","awslogs-stream-prefix":"ecs","awslogs-create-group":"true"}}}]}
            """;

    private final AtomicBoolean writing = new AtomicBoolean(true);
    private volatile String writeScheme = "http";
    private Hosts hosts;
    private Host client;
    private HostsInstallation installation;
    private Path ca;

    @Test
    void noWriteFailsAndNoWorkerIsCutOff(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws IOException {
        try (Hosts started = Hosts.start(directory, 4)) {
            hosts = started;
            client = hosts.get(4);
            ca = Files.createFile(directory.resolve("ca.pem"));
            installation = new HostsInstallation(hosts);
            installation.configureClient(client, 1);
            client.environment.put("AWS_ACCESS_KEY_ID", secret("aws_access_key_id"));
            client.environment.put("AWS_SECRET_ACCESS_KEY", secret("aws_secret_access_key"));
            awaitWorkers();
            assertThat(client.run(gantry("status"))).contains("Warning: n1", "Warning: n3", "gantry tls enable");
            var writes = CompletableFuture.supplyAsync(this::write, Thread::startVirtualThread);

            var blocked = client.attempt(gantry("tls", "enable"));
            assertThat(blocked.code()).isEqualTo(1);
            assertThat(blocked.toString()).contains("still use plain HTTP", "10.0.0.2");

            Files.writeString(ca, client.run(gantry("tls", "ca")) + '\n');
            writeScheme = "https";
            client.environment.put("AWS_ENDPOINT_URL", "https://10.0.0.2:8700");
            client.environment.put("AWS_CA_BUNDLE", ca.toString());
            moveWorkersToHttps();
            client.run(gantry("transfer-leadership"));
            Await.PROCESSES.until(
                    "TLS is required",
                    () -> client.attempt(gantry("tls", "enable")).code() == 0);
            assertThat(client.run(gantry("tls", "enable"))).contains("every node requires TLS");
            assertThat(client.run(gantry("status"))).contains("leader").doesNotContain("Warning");
            assertThat(client.run("curl", "-s", installation.endpoint(1) + "/status"))
                    .contains("requires HTTPS");
            assertATaskGetsItsSecretAndSendsItsLog();
            writing.set(false);
            List<String> replies = writes.join();
            assertThat(replies)
                    .hasSizeGreaterThan(30)
                    .allSatisfy(reply -> assertThat(reply).contains("\"Version\""));

            installation.nodes.get(2).kill();
            installation.startNode(2);
            Await.PROCESSES.until(
                    "n2 is ready again",
                    () -> client.attempt("curl", "-fs", "--cacert", ca.toString(), "https://10.0.0.2:8700/readyz")
                                    .code()
                            == 0);
            assertThat(client.run(
                            "aws",
                            "--output",
                            "text",
                            "ssm",
                            "get-parameter",
                            "--name",
                            "/load",
                            "--query",
                            "Parameter.Version"))
                    .isEqualTo(String.valueOf(replies.size()));
        } finally {
            writing.set(false);
        }
    }

    /** Writes through each node in turn, without retries. */
    private List<String> write() {
        String key = String.join(":", secret("aws_access_key_id"), secret("aws_secret_access_key"));
        var replies = new ArrayList<String>();
        Host writer = hosts.get(1);
        while (writing.get()) {
            replies.add(writer.attempt(
                            "curl",
                            "-sS",
                            "-m20",
                            "--cacert",
                            ca.toString(),
                            "--aws-sigv4",
                            "aws:amz:us-east-1:ssm",
                            "--user",
                            key,
                            "-H",
                            "X-Amz-Target: AmazonSSM.PutParameter",
                            "-H",
                            "Content-Type: application/x-amz-json-1.1",
                            "-d",
                            "{\"Name\":\"/load\",\"Type\":\"String\",\"Value\":\"v\",\"Overwrite\":true}",
                            "%s://10.0.0.%d:8700/".formatted(writeScheme, 1 + replies.size() % 3))
                    .toString());
            LockSupport.parkNanos(50_000_000);
        }
        return replies;
    }

    private String secret(String name) {
        return client.run(
                "sed",
                "-n",
                "s/^" + name + " *= *//p",
                installation.credentials().toString());
    }

    private void moveWorkersToHttps() throws IOException {
        for (int number : MACHINES) {
            Path file = hosts.get(number).directory.resolve("worker.yaml");
            Files.writeString(
                    file, Files.readString(file).replace("- http://", "- https://") + "ca-file: " + ca + '\n');
            installation.workers.get(number).stop();
            installation.startWorker(number);
        }
    }

    private void awaitWorkers() {
        Await.PROCESSES.until(
                "the workers are connected",
                () -> client.attempt("curl", "-s", installation.endpoint(1) + "/status")
                        .output()
                        .contains("\"workers\":3"));
    }

    private void assertATaskGetsItsSecretAndSendsItsLog() {
        client.run("aws", "ssm", "put-parameter", "--name", "/greeting", "--type", "SecureString", "--value", "hello");
        client.run("aws", "ecs", "register-task-definition", "--cli-input-json", DEFINITION);
        String task = client.run(
                "aws",
                "--output",
                "text",
                "ecs",
                "run-task",
                "--task-definition",
                "hello",
                "--enable-execute-command",
                "--query",
                "tasks[0].taskArn");
        Await.PROCESSES.until(
                "the task's log arrives",
                () -> client.attempt("aws", "logs", "filter-log-events", "--log-group-name", "hello")
                        .output()
                        .contains("got hello"));
        assertThat(client.run(gantry("exec", task, "--", "echo", "streamed"))).contains("streamed");
    }
}
