package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.Container;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.RunTaskResponse;
import software.amazon.awssdk.services.ecs.model.Secret;
import software.amazon.awssdk.services.ecs.model.Task;

/** FireLens with real containers. The router is a script that prints what it receives. */
@Tag("services")
final class FirelensIT {
    private static final String REGION = "us-east-1";
    private static SharedInstallation shared;
    private static EcsClient ecs;
    private static String role;

    @TempDir
    private static Path directory;

    @BeforeAll
    static void setUp() throws IOException, InterruptedException {
        shared = SharedInstallation.get();
        ecs = shared.client(EcsClient.builder(), 1, REGION);
        run("bash", Path.of("src/test/firelens/setup.sh").toAbsolutePath().toString());
        role = run("aws", "iam", "get-role", "--role-name=firelens", "--query=Role.Arn", "--output=text")
                .strip();
    }

    @AfterAll
    static void close() {
        ecs.close();
    }

    private static String run(String... command) throws IOException, InterruptedException {
        return shared.run(REGION, directory, command);
    }

    private static void register(String networkMode, Map<String, String> routerOptions, String script) {
        ContainerDefinition router = ContainerDefinition.builder()
                .name("router")
                .image("gantry-test/router:1")
                .user("1234")
                .readonlyRootFilesystem(true)
                .firelensConfiguration(f -> f.type("fluentbit").options(routerOptions))
                .build();
        ContainerDefinition app = ContainerDefinition.builder()
                .name("app")
                .image(SharedInstallation.IMAGE)
                .entryPoint("/bin/busybox", "sh", "-c", script)
                .logConfiguration(l -> l.logDriver("awsfirelens")
                        .options(Map.of("Name", "datadog"))
                        .secretOptions(Secret.builder()
                                .name("apikey")
                                .valueFrom("/firelens/key")
                                .build()))
                .build();
        ecs.registerTaskDefinition(r -> r.family("firelens")
                .cpu("256")
                .memory("512")
                .networkMode(networkMode)
                .executionRoleArn(role)
                .containerDefinitions(router, app));
    }

    private static Task await(RunTaskResponse started, String status) throws Exception {
        assertThat(started.failures()).isEmpty();
        String arn = started.tasks().getFirst().taskArn();
        return WholeCluster.await(
                () -> ecs.describeTasks(r -> r.tasks(arn)).tasks().getFirst(),
                now -> now.lastStatus().equals(status));
    }

    private static String runtimeId(Task task, String name) {
        Container container = task.containers().stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow();
        assertThat(container.runtimeId()).as("%s", task).isNotNull();
        return container.runtimeId();
    }

    private static List<String> records(Task task, String source) throws IOException, InterruptedException {
        String prefix = "record app-firelens-" + task.taskArn().replaceAll(".*/", "") + ' ' + source + ' ';
        return run("docker", "logs", runtimeId(task, "router"))
                .lines()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .toList();
    }

    @Test
    void aShortFargateTaskDeliversEverythingBeforeItsRouterStops() throws Exception {
        String subnet = run(
                        "aws",
                        "ec2",
                        "describe-subnets",
                        "--filters=Name=default-for-az,Values=true",
                        "--query=Subnets[0].SubnetId",
                        "--output=text")
                .strip();
        register(
                "awsvpc",
                Map.of(),
                "echo $FLUENT_HOST:$FLUENT_PORT; /bin/busybox seq 20000 >&2; echo; printf '%040000d\\n' 0; printf é");

        Task task = await(
                ecs.runTask(r -> r.taskDefinition("firelens")
                        .launchType("FARGATE")
                        .networkConfiguration(n -> n.awsvpcConfiguration(v -> v.subnets(subnet)))),
                "STOPPED");

        assertThat(records(task, "stdout")).containsExactly("127.0.0.1:24224", "", "0".repeat(40_000), "é");
        assertThat(records(task, "stderr"))
                .isEqualTo(IntStream.rangeClosed(1, 20_000)
                        .mapToObj(String::valueOf)
                        .toList());
        assertThat(run("docker", "logs", runtimeId(task, "router")))
                .contains(
                        "Name datadog", "apikey ${apikey_1}", "secret=hunter2", "Record ecs_task_arn " + task.taskArn())
                .containsOnlyOnce("hunter2");
        assertThat(run("docker", "inspect", runtimeId(task, "app"))).doesNotContain("hunter2");
    }

    @Test
    void aRestartedWorkerResumesAtItsCheckpoint() throws Exception {
        register(
                "bridge",
                Map.of("config-file-type", "s3", "config-file-value", "arn:aws:s3:::firelens-config/extra.conf"),
                "trap 'echo last; exit' USR1; echo $FLUENT_HOST; while :; do /bin/busybox sleep 0.1; done");
        RunTaskResponse started = ecs.runTask(r -> r.taskDefinition("firelens"));
        Task task = await(started, "RUNNING");
        String router = runtimeId(task, "router");
        String address = run("docker", "inspect", "-f", "{{.NetworkSettings.Networks.bridge.IPAddress}}", router)
                .strip();
        Path socketDirectory =
                Path.of(run("docker", "inspect", "-f", "{{range .Mounts}}{{if .RW}}{{.Source}}{{end}}{{end}}", router)
                        .strip());
        WholeCluster.await(
                () -> socketDirectory
                        .resolveSibling(runtimeId(task, "app") + ".checkpoint")
                        .toFile()
                        .exists(),
                written -> written);
        String worker = shared.gantry
                .home()
                .resolve("data")
                .relativize(socketDirectory)
                .getName(0)
                .toString();

        assertThat(shared.gantry.run("kill", worker).code()).isZero();
        try {
            run("docker", "kill", "-s", "USR1", runtimeId(task, "app"));
            run("docker", "wait", runtimeId(task, "app"));
        } finally {
            assertThat(shared.gantry.run("up").code()).isZero();
        }
        await(started, "STOPPED");

        assertThat(records(task, "stdout")).containsExactly(address, "last");
        assertThat(run("docker", "logs", router))
                .contains("@INCLUDE /fluent-bit/etc/external.conf", "\n[SERVICE]\n    Flush 1\n");
    }
}
