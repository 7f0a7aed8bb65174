package io.gantry.worker;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsCodec;
import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsJson;
import io.gantry.common.acs.AcsMessage;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.dns.DnsConfig;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.net.TestPorts;
import io.gantry.common.patch.MergePatch;
import io.gantry.common.time.Await;
import io.gantry.common.traffic.BalancerConfig;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.common.traffic.ListenerRule;
import io.gantry.worker.dataplane.DataPlaneProcess;
import io.vertx.core.http.ServerWebSocket;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A whole worker with processes as its containers, over real sockets. */
@Tag("not-quick")
final class WorkerAgentTest {
    private static final String TASK = "arn:aws:ecs:us-east-1:1:task/demo/t1";

    @TempDir
    Path directory;

    private final Map<String, String> settings = new TreeMap<>();

    /** Without a node, no endpoint answers. */
    private WorkerAgent worker(FakeNode node, int metadataPort, int introspectionPort) {
        settings.put("GANTRY_DATA_DIR", directory.toString());
        settings.put("GANTRY_ENDPOINTS", "http://127.0.0.1:1" + (node == null ? "" : "," + node.uri()));
        settings.put("GANTRY_CLUSTER", "demo");
        settings.put("GANTRY_ENGINE", "process");
        settings.put("GANTRY_ACCESS_KEY_ID", "AK");
        settings.put("GANTRY_SECRET_ACCESS_KEY", "secret");
        settings.put("GANTRY_ENVIRONMENT_FILES_DIR", directory.toString());
        settings.put("GANTRY_METADATA_PORT", Integer.toString(metadataPort));
        settings.put("GANTRY_INTROSPECTION_PORT", Integer.toString(introspectionPort));
        settings.put("GANTRY_LINK_LOCAL_ENDPOINT", "false");
        return WorkerAgent.start(WorkerConfig.from(settings::get));
    }

    static void send(ServerWebSocket socket, long sequence, AcsTask task) {
        socket.writeTextMessage(AcsCodec.encode(new AcsMessage.PayloadMessage(
                "m" + sequence, "demo", FakeNode.INSTANCE, 1, sequence, null, List.of(task))));
    }

    private static AcsTask sleeper() {
        return AcsTask.run(TASK, "web", "1")
                .containers(List.of(AcsContainer.of("web", "host")
                        .command(List.of("sh", "-c", "env >env; exec sleep 1000"))
                        .stopTimeout(5)
                        .build()))
                .build();
    }

    @Test
    void theDataDirectoryBecomesPrivate() throws Exception {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        try (FakeNode node = new FakeNode();
                WorkerAgent _ = worker(node, 0, 0)) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)))
                    .isEqualTo("rwx------");
        }
    }

    @Test
    void aTaskSurvivesItsWorkerAndIsStoppedByTheNext() throws Exception {
        try (FakeNode node = new FakeNode()) {
            try (WorkerAgent first = worker(node, 0, 0)) {
                ServerWebSocket socket = node.connection();
                assertThat(node.message()).isEqualTo(new AcsMessage.GantryInventoryMessage(List.of()));
                send(socket, 1, sleeper());
                assertThat(node.message()).isEqualTo(new AcsMessage.AckRequest("demo", FakeNode.INSTANCE, "m1"));
                JsonNode report = node.report();
                assertThat(report.path("status").asString()).isEqualTo("RUNNING");
                assertThat(first.containerInstanceArn()).isEqualTo(FakeNode.INSTANCE);
                // The runtime's status is sent on connecting, which may be before the first sample.
                String telemetry = node.telemetry.poll(10, TimeUnit.SECONDS);
                while (telemetry != null && telemetry.contains("PublishInstanceStatusRequest")) {
                    telemetry = node.telemetry.poll(10, TimeUnit.SECONDS);
                }
                assertThat(telemetry).contains("PublishMetricsRequest");
            }
            node.messages.clear();
            try (WorkerAgent second = worker(node, 0, 0)) {
                ServerWebSocket socket = node.connection();
                assertThat(node.message())
                        .isEqualTo(new AcsMessage.GantryInventoryMessage(
                                List.of(new AcsMessage.GantryInventoryMessage.KnownTask(TASK, "RUNNING"))));
                assertThat(second.containerInstanceArn()).isEqualTo(FakeNode.INSTANCE);
                send(socket, 2, AcsTask.stop(TASK));
                JsonNode report = node.report();
                while (!report.path("status").asString().equals("STOPPED")) {
                    report = node.report();
                }
                assertThat(report.path("containers").path(0).path("exitCode").asInt())
                        .isEqualTo(143);
            }
        }
    }

    @Test
    void aContainerFindsItsMetadata() throws Exception {
        int port;
        int introspectionPort;
        port = TestPorts.reserve();
        introspectionPort = TestPorts.reserve();
        try (FakeNode node = new FakeNode();
                WorkerAgent worker = worker(node, port, introspectionPort)) {
            ServerWebSocket socket = node.connection();
            send(socket, 1, sleeper());
            node.report();
            String base = awaitMetadataAddress();
            JsonNode container = fetch(base, 200);
            assertThat(container.path("Name").asString()).isEqualTo("web");
            assertThat(container.path("KnownStatus").asString()).isEqualTo("RUNNING");
            assertThat(fetch(base + "/task", 200).path("TaskARN").asString()).isEqualTo(TASK);
            assertThat(fetch(base + "x", 404).asString()).contains("unable to get docker ID");
            assertThat(fetch(base + "/stats", 200)
                            .path("memory_stats")
                            .path("usage")
                            .asLong())
                    .isPositive();
            String operators = "http://127.0.0.1:" + introspectionPort;
            assertThat(fetch(operators + "/v1/metadata", 200)
                            .path("ContainerInstanceArn")
                            .asString())
                    .isEqualTo(worker.containerInstanceArn());
            assertThat(fetch(operators + "/v1/tasks", 200).path("Tasks").size()).isEqualTo(1);
            assertThat(fetch("http://127.0.0.1:" + port + "/v2/credentials/none", 400)
                            .path("code")
                            .asString())
                    .isEqualTo("InvalidIdInRequest");
            send(socket, 2, AcsTask.stop(TASK));
            node.report();
        }
    }

    @Test
    void variablesComeFromFilesAndWhatCannotBeReadStopsTheTask() throws Exception {
        Path variables = Files.writeString(directory.resolve("web.env"), "FROM_FILE=yes it is\n");
        try (FakeNode node = new FakeNode();
                WorkerAgent worker = worker(node, 0, 0)) {
            ServerWebSocket socket = node.connection();
            assertThat(worker).isNotNull();
            send(socket, 1, reader(TASK, variables));
            assertThat(node.report().path("status").asString()).isEqualTo("RUNNING");
            assertThat(await("FROM_FILE=")).isEqualTo("yes it is");
            send(socket, 2, reader(TASK + "2", Path.of("/etc/passwd")));
            JsonNode report = node.report();
            assertThat(report.path("status").asString()).isEqualTo("STOPPED");
            assertThat(report.path("reason").asString())
                    .startsWith("ResourceInitializationError: failed to download env files: ");
            send(socket, 3, AcsTask.stop(TASK));
            node.report();
        }
    }

    private static AcsTask reader(String arn, Path file) {
        return AcsTask.run(arn, "web", "1")
                .containers(List.of(AcsContainer.of("web", "host")
                        .command(List.of("sh", "-c", "env >env; exec sleep 1000"))
                        .environmentFiles(List.of(new AcsContainer.EnvironmentFile(file.toString(), "s3")))
                        .stopTimeout(5)
                        .build()))
                .build();
    }

    @Test
    void keysOfRolesOutliveTheWorkerInAPrivateFileAndAreRemovedWithTheTask() throws Exception {
        int port;
        port = TestPorts.reserve();
        var role = new AcsTask.RoleCredentials(
                "credentials-1", "arn:role", "ASIA1", "very-secret", "very-token", "2026", null);
        String address = "http://127.0.0.1:" + port + "/v2/credentials/credentials-1";
        try (FakeNode node = new FakeNode()) {
            try (WorkerAgent first = worker(node, port, 0)) {
                ServerWebSocket socket = node.connection();
                send(socket, 1, sleeper().withCredentials(role, null));
                node.report();
                assertThat(fetch(address, 200).path("SecretAccessKey").asString())
                        .isEqualTo("very-secret");
                assertThat(first.containerInstanceArn()).isNotNull();
            }
            try (Stream<Path> files = Files.walk(directory.resolve("journal"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    assertThat(Files.readString(file)).doesNotContain("very-");
                }
            }
            Path stored = directory.resolve("roles/credentials.json");
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(stored)))
                    .isEqualTo("rw-------");
            try (WorkerAgent _ = worker(null, port, 0)) {
                assertThat(fetch(address, 200).path("SecretAccessKey").asString())
                        .isEqualTo("very-secret");
            }

            Files.writeString(stored, "{\"entries\":[{");
            Path partial = Files.writeString(stored.resolveSibling("credentials.json1.new"), "very-");
            settings.put("GANTRY_CLEANUP_WAIT", "1s");
            try (WorkerAgent second = worker(node, port, 0)) {
                ServerWebSocket socket = node.connection();
                assertThat(partial).doesNotExist();
                assertThat(fetch(address, 503).path("code").asString()).isEqualTo("CredentialsUninitialized");
                socket.writeTextMessage(AcsCodec.encode(new AcsMessage.IAMRoleCredentialsMessage(
                        "m9", TASK, null, AcsMessage.IAMRoleCredentialsMessage.TASK_APPLICATION, role)));
                AcsMessage message = node.message();
                while (message instanceof AcsMessage.GantryInventoryMessage
                        || message instanceof AcsMessage.AckRequest
                        || message instanceof AcsMessage.HeartbeatAckRequest
                        || (message instanceof AcsMessage.IAMRoleCredentialsAckRequest earlier
                                && earlier.messageId().equals("m1"))) {
                    message = node.message();
                }
                assertThat(message)
                        .isEqualTo(new AcsMessage.IAMRoleCredentialsAckRequest("m9", "2026", "credentials-1"));
                assertThat(second.containerInstanceArn()).isNotNull();
                assertThat(fetch(address, 200).path("Token").asString()).isEqualTo("very-token");
                awaitTrue(() -> Files.readString(stored).contains("very-token"));
                send(socket, 2, AcsTask.stop(TASK));
                awaitTrue(() -> !Files.readString(stored).contains("very-"));
            }
        }
    }

    @Test
    void aWorkerServesItsLastNetworksWhileNoNodeAnswers() throws Exception {
        int port = TestPorts.reserve();
        settings.put("GANTRY_AWSVPC", "emulated");
        settings.put("GANTRY_BALANCER_RANGE", "127.79.0.0/24");
        var listener = new BalancerConfig.Listener(
                "l",
                BalancerConfig.Protocol.HTTP,
                port,
                null,
                List.of(),
                List.of(),
                Map.of(),
                List.of(new ListenerRule(
                        "default", List.of(), null, null, new ListenerRule.FixedResponse(200, "text/plain", "7"))));
        var balancer = new BalancerNode(
                "node",
                "127.79.0.1",
                List.of(new VpcNetwork.Rule(-1, -1, -1, "0.0.0.0/0", null)),
                List.of("node"),
                new BalancerConfig(
                        "arn", BalancerConfig.Type.APPLICATION, "vpc-1", Map.of(), List.of(listener), List.of()));
        var eni = new VpcNetwork.Interface(
                "eni-1", "node", "127.0.0.1:1", "10.9.1.5", "10.9.1.0/24", null, true, List.of());
        var message = new AcsMessage.GantryNetworkMessage(
                List.of(new VpcNetwork("vpc-1", 7, List.of("10.9.0.0/16"), List.of(eni), List.of())),
                List.of(balancer),
                DnsConfig.NONE,
                List.of(),
                1);
        try {
            try (FakeNode node = new FakeNode();
                    WorkerAgent _ = worker(node, 0, 0)) {
                MergePatch whole = MergePatch.between(null, message);
                node.connection()
                        .writeTextMessage(AcsCodec.encode(new AcsMessage.GantryNetworkPatchMessage(
                                1, true, whole.pieces().getFirst(), whole.digestChange(), 1)));
                awaitTrue(() -> Files.exists(directory.resolve("data-plane/desired.json")));
            }
            new DataPlaneProcess(directory).stop();

            try (WorkerAgent _ = worker(null, 0, 0)) {
                awaitTrue(() -> fetch("http://127.79.0.1:" + port, 200).asInt() == 7);
            }
        } finally {
            new DataPlaneProcess(directory).stop();
        }
    }

    private static void awaitTrue(Callable<Boolean> condition) {
        Await.seconds(60).everyMillis(20).ignoring(ConnectException.class).until("the condition", condition);
    }

    private String awaitMetadataAddress() throws Exception {
        return await("ECS_CONTAINER_METADATA_URI_V4=");
    }

    private String await(String variable) {
        return Await.seconds(10).everyMillis(0).value(variable, () -> environmentValue(variable));
    }

    private String environmentValue(String variable) throws Exception {
        try (Stream<Path> files = Files.walk(directory)) {
            Path environment =
                    files.filter(file -> file.endsWith("work/env")).findFirst().orElse(null);
            if (environment != null) {
                for (String line : Files.readAllLines(environment)) {
                    if (line.startsWith(variable)) {
                        return line.substring(line.indexOf('=') + 1);
                    }
                }
            }
        }
        return null;
    }

    private static JsonNode fetch(String address, int status) throws Exception {
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpResponse<String> response = client.send(
                    HttpRequest.newBuilder(URI.create(address)).build(), HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).isEqualTo(status);
            return AcsJson.mapper().readTree(response.body());
        }
    }
}
