package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.Compatibility;
import software.amazon.awssdk.services.ecs.model.Container;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.LaunchType;
import software.amazon.awssdk.services.ecs.model.NetworkConfiguration;
import software.amazon.awssdk.services.ecs.model.NetworkMode;
import software.amazon.awssdk.services.ecs.model.Task;
import software.amazon.awssdk.services.iam.IamClient;

/** Pushes with real clients, and runs tasks from the pushed images. */
@Tag("storage")
final class EcrIT {
    private static final String REGION = "ap-southeast-5";
    private static final String AWS_HOST = "111122223333.dkr.ecr." + REGION + ".amazonaws.com";
    private static final String MISSING_ROLE = "arn:aws:iam::111122223333:role/ecsTaskExecutionRole";
    private static final Path CLIENTS = Path.of("src/test/clients").toAbsolutePath();

    @TempDir
    private Path directory;

    private SharedInstallation shared;

    @BeforeEach
    void start() throws Exception {
        shared = SharedInstallation.get();
    }

    private String bash(String script) throws Exception {
        return shared.run(
                        REGION,
                        directory,
                        "bash",
                        "-euo",
                        "pipefail",
                        "-c",
                        "export DOCKER_CONFIG=$PWD/docker; " + script)
                .strip();
    }

    @Test
    void dockerPushesAndTasksPullAlsoWithoutTheNodeOfTheUri() throws Exception {
        String script = Files.readString(CLIENTS.resolve("ecr.sh"));
        assertThat(Files.readString(Path.of("../docs/storage/ecr.md")))
                .contains(script.substring(script.indexOf("# BEGIN\n") + 8, script.indexOf("# END")));
        Files.writeString(directory.resolve("status"), "exit 42 # " + UUID.randomUUID());
        Files.writeString(
                directory.resolve("Dockerfile"), "FROM " + SharedInstallation.IMAGE + "\nCOPY status /status\n");
        assertThat(bash("bash " + CLIENTS.resolve("ecr.sh"))).contains("Login Succeeded");
        String uri = bash(
                "aws ecr describe-repositories --repository-names shop/web --query 'repositories[0].repositoryUri' --output text");
        String digest =
                bash("aws ecr list-images --repository-name shop/web --query 'imageIds[0].imageDigest' --output text");

        try (EcsClient ecs = shared.client(EcsClient.builder(), 2, REGION);
                IamClient iam = shared.client(IamClient.builder(), 2, REGION)) {
            ecs.createCluster(r -> r.clusterName("default"));
            assertThat(shared.gantry.run("kill", "n1").code()).isZero();
            try {
                Container first = runTask(ecs, uri + ":v1", MISSING_ROLE);
                assertThat(first.exitCode()).as(first.toString()).isEqualTo(42);
                assertThat(first.imageDigest()).isEqualTo(digest);
            } finally {
                assertThat(shared.gantry.run("up").code()).isZero();
            }
            Container byWorkerKey = runTask(ecs, AWS_HOST + "/shop/web@" + digest, null);
            assertThat(byWorkerKey.exitCode()).as(byWorkerKey.toString()).isEqualTo(42);

            String role = iam.createRole(r -> r.roleName("ecr-pull").assumeRolePolicyDocument("""
                    {"Statement": {"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": {"Service": "ecs-tasks.amazonaws.com"}}}"""))
                    .role()
                    .arn();
            assertThat(runTask(ecs, AWS_HOST + "/shop/web:v1", role).reason())
                    .contains("CannotPullContainerError", "ecr:GetAuthorizationToken");
            iam.attachRolePolicy(r -> r.roleName("ecr-pull")
                    .policyArn("arn:aws:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy"));

            // A service's later tasks pull the digest that its first one found.
            String definition =
                    register(ecs, AWS_HOST + "/shop/web:v1", role, "test -f /status && exec busybox sleep 600");
            ecs.createService(r -> r.serviceName("web")
                    .taskDefinition(definition)
                    .desiredCount(1)
                    .launchType(LaunchType.FARGATE)
                    .networkConfiguration(network()));
            WholeCluster.await(() -> running(ecs), count -> count == 1);
            ecs.updateService(r -> r.service("web").desiredCount(2));
            WholeCluster.await(() -> running(ecs), count -> count == 2);
            ecs.deleteService(r -> r.service("web").force(true));
            WholeCluster.await(() -> running(ecs), count -> count == 0);
        } finally {
            bash(
                    "docker images --format '{{.Repository}}:{{.Tag}}' | { grep -F '.%s/shop/web:v1' || true; } | xargs -r docker rmi --force"
                            .formatted(REGION));
        }
    }

    @Test
    void skopeoAndPodmanPushAndPull() throws Exception {
        assertThat(bash("PATH=%s:$PATH bash %s"
                        .formatted(TestTools.environment("podman").resolve("bin"), CLIENTS.resolve("ecr-clients.sh"))))
                .endsWith("identical");
    }

    private static int running(EcsClient ecs) {
        return ecs.describeServices(r -> r.services("web"))
                .services()
                .getFirst()
                .runningCount();
    }

    private NetworkConfiguration network() {
        try (Ec2Client ec2 = shared.client(Ec2Client.builder(), 2, REGION)) {
            return NetworkConfiguration.builder()
                    .awsvpcConfiguration(c ->
                            c.subnets(ec2.describeSubnets().subnets().getFirst().subnetId()))
                    .build();
        }
    }

    private static String register(EcsClient ecs, String image, String role, String command) {
        return ecs.registerTaskDefinition(r -> r.family("web")
                        .requiresCompatibilities(Compatibility.FARGATE)
                        .networkMode(NetworkMode.AWSVPC)
                        .cpu("256")
                        .memory("512")
                        .executionRoleArn(role)
                        .containerDefinitions(ContainerDefinition.builder()
                                .name("web")
                                .image(image)
                                .stopTimeout(2)
                                .entryPoint("busybox", "sh", "-c")
                                .command(command)
                                .build()))
                .taskDefinition()
                .taskDefinitionArn();
    }

    private Container runTask(EcsClient ecs, String image, String role) throws Exception {
        String definition = register(ecs, image, role, ". /status");
        String arn = WholeCluster.await(
                        () -> ecs.runTask(r -> r.taskDefinition(definition)
                                        .launchType(LaunchType.FARGATE)
                                        .networkConfiguration(network()))
                                .tasks(),
                        tasks -> !tasks.isEmpty())
                .getFirst()
                .taskArn();
        Task task = WholeCluster.await(
                () -> ecs.describeTasks(r -> r.tasks(arn)).tasks().getFirst(),
                each -> each.lastStatus().equals("STOPPED"));
        return task.containers().getFirst();
    }
}
