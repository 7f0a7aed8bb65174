package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.SnapshotState;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.DesiredStatus;
import software.amazon.awssdk.services.ecs.model.NetworkMode;
import software.amazon.awssdk.services.ecs.model.Task;

/** Debian's PostgreSQL on an EBS volume. It runs in the home region, to choose its workers. */
@Tag("storage")
@SuppressWarnings("unchecked") // The SDK takes several lambdas as an array.
final class PostgresVolumeIT {
    private static final String REGION = "us-east-1";
    private static final String NAME = "postgres-volume";
    private static final String IMAGE = "gantry-test/postgresql:1";
    private static final String ROLE = "arn:aws:iam::123456789012:role/ecsInfrastructureRole";

    private static final String SERVER = """
            [ -s /data/pg/PG_VERSION ] || initdb --auth=trust --no-locale /data/pg
            exec postgres -D /data/pg -c unix_socket_directories= -c jit=off
            """;

    private SharedInstallation shared;
    private EcsClient ecs;

    @Test
    void rowsSurviveADeploymentAKillAndARestoreOnAnotherWorker(@TempDir Path directory) throws Exception {
        shared = SharedInstallation.get();
        ecs = shared.client(EcsClient.builder(), 1, REGION);
        buildImage(directory);
        register();
        ecs.createService(r -> r.serviceName(NAME)
                .taskDefinition(NAME)
                .desiredCount(1)
                .tags(t -> t.key("gantry:volume").value("keep"))
                .volumeConfigurations(
                        v -> v.name("data").managedEBSVolume(e -> e.sizeInGiB(1).roleArn(ROLE))));
        try {
            Task first = awaitTaskOtherThan(null);
            sql(first, "create table rows as select generate_series(1, 1000) as n");

            String revision = register();
            ecs.updateService(r -> r.service(NAME).taskDefinition(revision));
            Task deployed = awaitTaskOtherThan(first);
            assertThat(deployed.taskDefinitionArn()).isEqualTo(revision);
            assertThat(sum(deployed)).isEqualTo("500500");

            sql(deployed, "insert into rows values (7)");
            shared.run(
                    REGION,
                    directory,
                    "docker",
                    "kill",
                    deployed.containers().getFirst().runtimeId());
            Task replaced = awaitTaskOtherThan(deployed);
            assertThat(sum(replaced)).isEqualTo("500507");

            sql(replaced, "insert into rows values (20)");
            String snapshot = snapshot(replaced);
            sql(replaced, "delete from rows");
            restoreOnAnotherWorker(replaced, snapshot);
        } finally {
            ecs.deleteService(r -> r.service(NAME).force(true));
        }
    }

    private void restoreOnAnotherWorker(Task source, String snapshot) throws Exception {
        String other = ecs.listContainerInstances().containerInstanceArns().stream()
                .filter(arn -> !arn.equals(source.containerInstanceArn()))
                .findFirst()
                .orElseThrow();
        var started = ecs.startTask(r -> r.taskDefinition(NAME)
                .containerInstances(other)
                .volumeConfigurations(v -> v.name("data")
                        .managedEBSVolume(e -> e.snapshotId(snapshot).roleArn(ROLE))));
        assertThat(started.failures()).isEmpty();
        String arn = started.tasks().getFirst().taskArn();
        try {
            Task restored = Await.PROCESSES.value("the restored database", () -> ifReady(arn));
            assertThat(restored.containerInstanceArn()).isEqualTo(other);
            assertThat(sum(restored)).isEqualTo("500527");
            assertThat(exec(arn, "busybox", "dd", "if=/dev/zero", "of=/data/fill", "bs=1M", "count=1024")
                            .output())
                    .contains("No space left on device");
        } finally {
            ecs.stopTask(r -> r.task(arn));
        }
    }

    private void buildImage(Path directory) throws Exception {
        Files.createDirectories(directory.resolve("etc"));
        Files.writeString(directory.resolve("etc/passwd"), "postgres:x:999:999::/data:/bin/sh\n");
        shared.run(
                REGION,
                directory,
                "sh",
                "-ec",
                """
                mkdir bin; cp /bin/busybox bin; ln -s busybox bin/sh
                programs=$(cd "$0" && echo usr/lib/postgresql/*/bin)
                tar -c etc/passwd bin -C "$0" --exclude=./etc . | docker import -c 'USER 999' -c "ENV PATH=/$programs:/bin" - "$1"
                """,
                TestTools.environment("postgresql").toString(),
                IMAGE);
    }

    private String register() {
        return ecs.registerTaskDefinition(r -> r.family(NAME)
                        .networkMode(NetworkMode.NONE)
                        .volumes(v -> v.name("data").configuredAtLaunch(true))
                        .containerDefinitions(c -> c.name("db")
                                .image(IMAGE)
                                .memory(256)
                                .command("sh", "-ec", SERVER)
                                .mountPoints(m -> m.sourceVolume("data").containerPath("/data"))))
                .taskDefinition()
                .taskDefinitionArn();
    }

    private String snapshot(Task task) {
        Ec2Client ec2 = shared.client(Ec2Client.builder(), 1, REGION);
        String volume = task.attachments().stream()
                .flatMap(each -> each.details().stream())
                .filter(each -> each.name().equals("volumeId"))
                .findFirst()
                .orElseThrow()
                .value();
        String id = ec2.createSnapshot(r -> r.volumeId(volume)).snapshotId();
        Await.PROCESSES.until("the snapshot", () -> {
            var snapshot =
                    ec2.describeSnapshots(r -> r.snapshotIds(id)).snapshots().getFirst();
            assertThat(snapshot.state()).as(snapshot.stateMessage()).isNotEqualTo(SnapshotState.ERROR);
            return snapshot.state() == SnapshotState.COMPLETED;
        });
        return id;
    }

    private Task awaitTaskOtherThan(Task previous) {
        return Await.PROCESSES.value("a new task that accepts connections", () -> {
            List<String> arns = ecs.listTasks(r -> r.serviceName(NAME).desiredStatus(DesiredStatus.RUNNING))
                    .taskArns();
            return arns.size() != 1 || (previous != null && arns.contains(previous.taskArn()))
                    ? null
                    : ifReady(arns.getFirst());
        });
    }

    private Task ifReady(String arn) {
        Task task = ecs.describeTasks(r -> r.tasks(arn)).tasks().getFirst();
        assertThat(task.lastStatus()).as("%s", task).isNotEqualTo("STOPPED");
        return task.lastStatus().equals("RUNNING")
                        && exec(arn, "pg_isready", "--host=127.0.0.1").code() == 0
                ? task
                : null;
    }

    private String sum(Task task) {
        return sql(task, "select sum(n) from rows");
    }

    private String sql(Task task, String statement) {
        GantryScript.Result result = exec(task.taskArn(), "psql", "--host=127.0.0.1", "-Atc", statement);
        assertThat(result.code()).as(result.output()).isZero();
        return result.output().strip();
    }

    private GantryScript.Result exec(String task, String... command) {
        try {
            return shared.gantry.run(Stream.concat(Stream.of("exec", "--no-stdin", task, "--"), Stream.of(command))
                    .toArray(String[]::new));
        } catch (IOException | InterruptedException failure) {
            throw new IllegalStateException(failure);
        }
    }
}
