package io.gantry.control;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.config.Settings;
import io.gantry.common.net.TestPorts;
import io.gantry.common.time.Await;
import io.gantry.control.config.ControlPlaneConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node with 128 MiB of heap, in a process of its own, survives what exceeds its limits. */
@Tag("slow")
class SmallHeapTest {
    @TempDir
    Path directory;

    private final int port = TestPorts.reserve(3);
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<Socket> sockets = new ArrayList<>();
    private Process node;

    /** Runs a node until standard input ends. */
    public static final class Node {
        public static void main(String[] args) throws IOException {
            ControlPlane.start(ControlPlaneConfig.from(Settings.of(null, System.getenv())));
            System.in.read();
            Runtime.getRuntime().halt(0);
        }
    }

    @BeforeEach
    void start() throws IOException {
        start(Map.of());
    }

    private void start(Map<String, String> settings) throws IOException {
        var builder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx128m",
                        "-XX:+UseSerialGC",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-XX:+UseCompactObjectHeaders",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Node.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("node.log").toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("GANTRY_"));
        builder.environment()
                .putAll(Map.of(
                        "GANTRY_DATA_DIR",
                        directory.resolve("data").toString(),
                        "GANTRY_ADDRESS",
                        "127.0.0.1:" + port,
                        "GANTRY_AUTH",
                        "none"));
        builder.environment().putAll(settings);
        node = builder.start();
        Await.seconds(90).everyMillis(200).until("the node starts", () -> {
            assertThat(node.isAlive()).as("the node runs").isTrue();
            return call("ListClusters", "{}").startsWith("200");
        });
    }

    @AfterEach
    void stop() throws Exception {
        node.destroyForcibly().waitFor();
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    /** The status and the body of the response. */
    private String call(String operation, String body) {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port))
                .timeout(Duration.ofSeconds(30))
                .header("x-amz-target", "AmazonEC2ContainerServiceV20141113." + operation)
                .header("content-type", "application/x-amz-json-1.1")
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        try {
            var response = http.send(request, HttpResponse.BodyHandlers.ofString());
            return response.statusCode() + " " + response.body();
        } catch (IOException | InterruptedException failure) {
            return failure + (node.isAlive() ? "" : ", and the node has ended");
        }
    }

    private void sendUnfinished(int connections, String text) throws IOException {
        byte[] bytes = text.getBytes(US_ASCII);
        for (int i = 0; i < connections; i++) {
            var socket = new Socket(InetAddress.getLoopbackAddress(), port);
            sockets.add(socket);
            try {
                socket.getOutputStream().write(bytes);
            } catch (IOException closedByTheNode) {
                socket.close();
            }
        }
    }

    @Test
    void unfinishedAndExpandingRequestsLeaveTheNodeServing() throws IOException {
        sendUnfinished(115, "POST / HTTP/1.1\r\nhost: x\r\ncontent-length: 4194304\r\n\r\n" + "x".repeat(4_194_000));
        assertThat(call("ListClusters", "{}")).startsWith("200");
        sendUnfinished(400, "POST / HTTP/1.1\r\n" + "a:b\r\n".repeat(10_000));
        assertThat(call("ListClusters", "{}")).startsWith("200");
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < 24; i++) {
                String body = "{\"family\":\"f\",\"containerDefinitions\":["
                        + "{},".repeat(i < 4 ? 1_300_000 : 49_000)
                        + "{}]}";
                threads.execute(() -> call("RegisterTaskDefinition", body));
            }
        }
        assertThat(call("ListClusters", "{}")).startsWith("200");
    }

    @Test
    void theOperatorsQuotaReachesTheState() throws Exception {
        stop();
        start(Map.of("GANTRY_QUOTAS", "capacityProviders=5, clusters = 1"));
        var count = new AtomicInteger();
        String response = Await.seconds(30)
                .value(
                        "a rejection",
                        () -> call("CreateCluster", "{\"clusterName\":\"c" + count.getAndIncrement() + "\"}"),
                        reply -> !reply.startsWith("200"));
        assertThat(response).contains("ClientException", "quota of 1 clusters");
    }

    @Test
    void taskDefinitionsStopAtTheBudgetAndDeletesGoOn() throws Exception {
        String variables = IntStream.range(0, 2_000)
                .mapToObj(i -> "{\"name\":\"V" + i + "\",\"value\":\"x\"}")
                .collect(joining(","));
        String definition =
                "{\"family\":\"f\",\"containerDefinitions\":[{\"name\":\"c\",\"image\":\"i\",\"memory\":8,\"environment\":["
                        + variables
                        + "]}]}";
        assertThat(call("CreateCluster", "{}")).startsWith("200");
        assertThat(call("RegisterTaskDefinition", definition)).startsWith("200");
        assertThat(call("CreateService", "{\"serviceName\":\"s\",\"taskDefinition\":\"f:1\",\"desiredCount\":1}"))
                .startsWith("200");
        String response = "200";
        for (int i = 0; i < 2_000 && response.startsWith("200"); i++) {
            response = call("RegisterTaskDefinition", definition);
        }
        assertThat(response).startsWith("400").contains("state-budget");

        stop();
        start(Map.of("GANTRY_STATE_BUDGET", "1m"));
        assertThat(call("UpdateService", "{\"service\":\"s\",\"desiredCount\":3}"))
                .startsWith("200");
        assertThat(call("DeleteService", "{\"service\":\"s\",\"force\":true}")).startsWith("200");
        assertThat(call("DescribeTaskDefinition", "{\"taskDefinition\":\"f:50\"}"))
                .startsWith("200");
        assertThat(call("CreateCluster", "{\"clusterName\":\"new\"}")).contains("state-budget");
        assertThat(call("DeregisterTaskDefinition", "{\"taskDefinition\":\"f:1\"}"))
                .startsWith("200");
        assertThat(call("DeleteTaskDefinitions", "{\"taskDefinitions\":[\"f:1\"]}"))
                .startsWith("200");
    }
}
