package io.gantry.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.junit.jupiter.api.Assertions.assertAll;

import com.sun.net.httpserver.HttpServer;
import io.gantry.common.net.TestPorts;
import io.gantry.common.net.TestRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.cloudwatchlogs.model.FilteredLogEvent;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.Container;
import software.amazon.awssdk.services.ecs.model.NetworkBinding;
import software.amazon.awssdk.services.ecs.model.RunTaskResponse;
import software.amazon.awssdk.services.ecs.model.Task;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import software.amazon.awssdk.services.ssm.SsmClient;

/** Runs the definitions in {@code src/test/definitions}, which hold the forms in common use. */
@Tag("services")
final class DefinitionKindsIT {
    private static final String REGION = "eu-west-3";
    private static final String WORKER_REGION = "us-east-1";

    /** Docker's other name for runc; unlike "runc", no container gets it by default. */
    private static final String RUNTIME = "io.containerd.runc.v2";

    private final SharedInstallation shared = SharedInstallation.get();
    private final Deque<AutoCloseable> cleanups = new ArrayDeque<>();
    private final int fixedPort = TestPorts.reserve(1);

    @TempDir
    private Path directory;

    DefinitionKindsIT() throws IOException, InterruptedException {}

    @AfterEach
    void cleanUp() {
        assertAll(cleanups.stream().map(cleanup -> cleanup::close));
    }

    @Test
    void aFargateAndABridgeDefinitionRunSideBySide() throws Exception {
        configureWorkers(serveEnvironmentFile());
        var logs = closedLater(shared.client(CloudWatchLogsClient.builder(), 1, REGION));
        var pool = closedLater(shared.client(EcsClient.builder(), 1, REGION));
        var local = closedLater(shared.client(EcsClient.builder(), 1, WORKER_REGION));
        logs.createLogGroup(r -> r.logGroupName("kinds-bridge"));
        Task fargate = runFargate(pool);
        Task bridge = runBridge(local);

        fargate = awaitClient(pool, fargate);
        assertThat(fargate.ephemeralStorage().sizeInGiB()).isEqualTo(30);
        assertThat(runtime(fargate, "server")).isEqualTo(RUNTIME);
        assertThat(runtime(fargate, "client")).isEqualTo(RUNTIME);
        assertThat(messages(logs, "kinds-fargate", "end"))
                .contains(
                        "sidecar",
                        "FROM_FILE=file",
                        "BOTH=definition",
                        "SECRET_ARN={\"password\":\"swordfish\"}",
                        "SECRET_KEY=swordfish",
                        "SECRET_NO_SUFFIX={\"password\":\"swordfish\"}",
                        "SECRET_MANAGED=admin",
                        "PARAMETER_ARN=by path",
                        "PARAMETER_PATH=by path",
                        "PARAMETER_NAME=by name")
                .anyMatch(line -> line.startsWith("AWS_CONTAINER_CREDENTIALS_"));

        bridge = awaitClient(local, bridge);
        assertThat(runtime(bridge, "server")).isNotEqualTo(RUNTIME);
        assertThat(messages(logs, "kinds-bridge", "volume")).containsExactly("host path", "volume");
        assertPorts(container(bridge, "server").networkBindings());
    }

    private void assertPorts(List<NetworkBinding> bindings) throws Exception {
        assertThat(bindings)
                .extracting(
                        NetworkBinding::containerPort,
                        NetworkBinding::protocolAsString,
                        binding -> binding.hostPort() == fixedPort)
                .containsOnly(tuple(80, "tcp", true), tuple(80, "udp", true), tuple(81, "tcp", false));
        for (NetworkBinding binding : bindings) {
            if (binding.protocolAsString().equals("tcp")) {
                String url = "http://127.0.0.1:" + binding.hostPort();
                assertThat(run("curl", "-sS", "--noproxy", "*", "--max-time", "10", url))
                        .isEqualTo("host path");
            }
        }
    }

    private Task runFargate(EcsClient ecs) throws Exception {
        register(REGION, "fargate.json", Map.of("REGISTRY", servePrivateImages(), "SECRET_ARN", storeSecrets()));
        var ec2 = closedLater(shared.client(Ec2Client.builder(), 1, REGION));
        String subnet = ec2.describeSubnets().subnets().getFirst().subnetId();
        ecs.createCluster(r -> r.clusterName("kinds"));
        return stoppedLater(
                ecs,
                ecs.runTask(r -> r.cluster("kinds")
                        .taskDefinition("kinds-fargate")
                        .launchType("FARGATE")
                        .overrides(o -> o.ephemeralStorage(e -> e.sizeInGiB(30)))
                        .networkConfiguration(n -> n.awsvpcConfiguration(v -> v.subnets(subnet)))));
    }

    private Task runBridge(EcsClient ecs) throws Exception {
        Files.writeString(directory.resolve("index.html"), "host path\n");
        register(
                WORKER_REGION,
                "bridge.json",
                Map.of("DIRECTORY", directory.toString(), "PORT", String.valueOf(fixedPort)));
        return stoppedLater(ecs, ecs.runTask(r -> r.taskDefinition("kinds-bridge")));
    }

    private void register(String region, String file, Map<String, String> values) throws Exception {
        String json = Files.readString(Path.of("src/test/definitions", file));
        for (var value : values.entrySet()) {
            json = json.replace("${" + value.getKey() + "}", value.getValue());
        }
        shared.run(region, directory, "aws", "ecs", "register-task-definition", "--cli-input-json", json);
    }

    /** Returns the ARN of the secret that the definition names exactly. */
    private String storeSecrets() {
        var ssm = closedLater(shared.client(SsmClient.builder(), 1, REGION));
        ssm.putParameter(r -> r.name("/kinds/key").type("SecureString").value("by path"));
        ssm.putParameter(r -> r.name("kinds-key").type("String").value("by name"));
        var secrets = closedLater(shared.client(SecretsManagerClient.builder(), 1, REGION));
        secrets.createSecret(
                r -> r.name("kinds/registry").secretString("{\"username\":\"ci\",\"password\":\"hunter2\"}"));
        secrets.createSecret(r -> r.name("rds!db-0f1e").secretString("{\"username\":\"admin\"}"));
        return secrets.createSecret(r -> r.name("kinds/db").secretString("{\"password\":\"swordfish\"}"))
                .arn();
    }

    /** Returns the host of a registry that requires a login; CMD-SHELL needs its images' /bin/sh. */
    private String servePrivateImages() throws IOException {
        var registry = closedLater(new TestRegistry());
        registry.require("ci", "hunter2");
        byte[] busybox = Files.readAllBytes(Path.of("/bin/busybox"));
        for (String name : List.of("server", "client")) {
            registry.put(name, "latest", "bin/sh", busybox);
            cleanups.push(() -> run("docker", "rmi", "--force", registry.host() + "/" + name));
        }
        return registry.host();
    }

    /** Returns the endpoint of an S3 mock with one object. */
    private String serveEnvironmentFile() throws IOException {
        var s3 = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        s3.createContext("/kinds/app.env", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write("FROM_FILE=file\nBOTH=file\n".getBytes(UTF_8));
            }
        });
        s3.start();
        cleanups.push(() -> s3.stop(0));
        return "http://127.0.0.1:" + s3.getAddress().getPort();
    }

    /** The settings last until the workers' next start; they change nothing for other tests. */
    private void configureWorkers(String s3Endpoint) throws Exception {
        for (String worker : List.of("w1", "w2")) {
            Path file = shared.gantry.home().resolve("conf/" + worker + ".yaml");
            String original = Files.readString(file);
            cleanups.push(() -> Files.writeString(file, original));
            Files.writeString(
                    file,
                    original.replace("attributes: ", "attributes: gantry.fargate-pool.runtime=" + RUNTIME + ",")
                            + "s3-endpoint: "
                            + s3Endpoint
                            + "\n");
        }
        var result = shared.gantry.run("restart", "w1", "w2");
        assertThat(result.code()).as(result.output()).isZero();
    }

    /** Waits until the container "client" has exited, which it must do beside a healthy server. */
    private static Task awaitClient(EcsClient ecs, Task task) {
        Task now = WholeCluster.await(
                () -> describe(ecs, task),
                seen -> container(seen, "client").lastStatus().equals("STOPPED"));
        assertThat(container(now, "client").exitCode()).as("%s", now).isZero();
        WholeCluster.await(() -> describe(ecs, task).healthStatusAsString(), "HEALTHY"::equals);
        return now;
    }

    private static List<String> messages(CloudWatchLogsClient logs, String group, String last) {
        return WholeCluster.await(
                () -> logs.filterLogEvents(r -> r.logGroupName(group)).events().stream()
                        .map(FilteredLogEvent::message)
                        .toList(),
                lines -> lines.contains(last));
    }

    private String runtime(Task task, String name) throws Exception {
        return run(
                "docker",
                "inspect",
                "--format",
                "{{.HostConfig.Runtime}}",
                container(task, name).runtimeId());
    }

    private static Container container(Task task, String name) {
        return task.containers().stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static Task describe(EcsClient ecs, Task task) {
        return ecs.describeTasks(r -> r.cluster(task.clusterArn()).tasks(task.taskArn()))
                .tasks()
                .getFirst();
    }

    private Task stoppedLater(EcsClient ecs, RunTaskResponse response) {
        assertThat(response.failures()).isEmpty();
        Task task = response.tasks().getFirst();
        cleanups.push(() -> {
            ecs.stopTask(r -> r.cluster(task.clusterArn()).task(task.taskArn()));
            WholeCluster.await(() -> describe(ecs, task).lastStatus(), "STOPPED"::equals);
        });
        return task;
    }

    private <T extends AutoCloseable> T closedLater(T resource) {
        cleanups.push(resource);
        return resource;
    }

    private String run(String... command) throws Exception {
        return shared.run(REGION, directory, command).strip();
    }
}
