package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;

/** "gantry logs" for a service and for a container that only CloudWatch Logs still knows. */
@Tag("default")
final class AwsLogsIT {
    private static final String NAME = "awslogs";

    @Test
    void printsAServiceAndATaskWhoseContainerIsGone(@TempDir Path directory) throws Exception {
        SharedInstallation shared = SharedInstallation.get();
        try (EcsClient ecs = shared.client(EcsClient.builder(), 1, "us-east-1")) {
            var options = Map.of(
                    "awslogs-group",
                    NAME,
                    "awslogs-region",
                    "eu-north-1",
                    "awslogs-stream-prefix",
                    "ecs",
                    "awslogs-create-group",
                    "true");
            ecs.registerTaskDefinition(r -> r.family(NAME)
                    .containerDefinitions(ContainerDefinition.builder()
                            .name("main")
                            .image(SharedInstallation.IMAGE)
                            .memory(16)
                            .entryPoint(
                                    "/bin/busybox",
                                    "sh",
                                    "-c",
                                    "echo one; echo two; trap exit TERM; /bin/busybox sleep 1000 & wait")
                            .logConfiguration(l -> l.logDriver("awslogs").options(options))
                            .build()));
            ecs.createService(r -> r.serviceName(NAME).taskDefinition(NAME).desiredCount(1));
            String arn = WholeCluster.await(
                            () -> ecs.listTasks(r -> r.serviceName(NAME)).taskArns(), arns -> !arns.isEmpty())
                    .getFirst();
            WholeCluster.await(
                    () -> ecs.describeTasks(r -> r.tasks(arn))
                            .tasks()
                            .getFirst()
                            .lastStatus(),
                    "RUNNING"::equals);
            ecs.updateService(r -> r.service(NAME).desiredCount(0));
            var task = WholeCluster.await(
                    () -> ecs.describeTasks(r -> r.tasks(arn)).tasks().getFirst(),
                    now -> now.lastStatus().equals("STOPPED"));
            String id = arn.substring(arn.lastIndexOf('/') + 1);

            assertThat(shared.gantry.run("logs", NAME).output())
                    .isEqualTo("%1$s main | one\n%1$s main | two\n".formatted(id));

            shared.run(
                    "us-east-1",
                    directory,
                    "docker",
                    "rm",
                    task.containers().getFirst().runtimeId());
            assertThat(shared.gantry.run("logs", id).output()).isEqualTo("one\ntwo\n");
            assertThat(shared.gantry.run("logs", id, "--tail", "1").output()).isEqualTo("two\n");
            ecs.deleteService(r -> r.service(NAME));
        }
    }
}
