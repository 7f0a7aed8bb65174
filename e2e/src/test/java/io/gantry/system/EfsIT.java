package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.net.TestPorts;
import io.gantry.common.time.Await;
import io.gantry.common.volume.TestCephServices;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.ContainerInstance;
import software.amazon.awssdk.services.ecs.model.EFSVolumeConfiguration;
import software.amazon.awssdk.services.ecs.model.Task;
import software.amazon.awssdk.services.efs.EfsClient;

/** Fargate tasks share a file system on a mount of SeaweedFS or CephFS. */
@SuppressWarnings("unchecked") // The SDK takes several lambdas as an array.
final class EfsIT {
    private static final String REGION = "ap-southeast-4";

    private SharedInstallation shared;
    private EcsClient ecs;
    private EfsClient efs;
    private String subnet;
    private String id;

    private interface Mounter {
        AutoCloseable mount(Path mountPoint) throws Exception;
    }

    @Test
    @Tag("storage")
    void tasksShareAFileSystemOnSeaweedFs(@TempDir Path directory) throws Exception {
        try (var seaweed = new SeaweedFs(directory, TestPorts.reserve(SeaweedFs.PORTS), "key", "secret")) {
            shareAFileSystem(seaweed::mount);
        }
    }

    @Test
    @Tag("ceph")
    void tasksShareAFileSystemOnCephFs(@TempDir Path directory) throws Exception {
        // CephIT gives the installation other settings, and may run before or after this.
        SharedInstallation.discard();
        try (var ceph = new TestCephServices(directory)) {
            shareAFileSystem(ceph::mount);
        } finally {
            SharedInstallation.discard();
        }
    }

    private void shareAFileSystem(Mounter fileSystem) throws Exception {
        shared = SharedInstallation.get();
        ecs = shared.client(EcsClient.builder(), 1, REGION);
        efs = shared.client(EfsClient.builder(), 1, REGION);
        shared.waive("efs-encryption");
        Path mountPoint = shared.gantry.home().resolve("data/efs");
        Path marker = mountPoint.resolve(".gantry-efs");
        awaitWorkersWithTheDirectory(true);
        Files.delete(marker);
        try {
            awaitWorkersWithTheDirectory(false);
            try (var _ = fileSystem.mount(mountPoint)) {
                Files.createFile(marker);
                awaitWorkersWithTheDirectory(true);
                useAndDeleteAFileSystem(mountPoint);
            }
        } finally {
            Files.writeString(marker, "");
        }
    }

    private void awaitWorkersWithTheDirectory(boolean expected) {
        EcsClient home = shared.client(EcsClient.builder(), 1, "us-east-1");
        List<String> arns = home.listContainerInstances().containerInstanceArns();
        Await.PROCESSES.until(
                "workers with the capability: " + expected,
                () -> home.describeContainerInstances(r -> r.containerInstances(arns)).containerInstances().stream()
                        .map(ContainerInstance::attributes)
                        .allMatch(
                                all -> all.stream().anyMatch(each -> each.name().equals("gantry.capability.efs"))
                                        == expected));
    }

    private void useAndDeleteAFileSystem(Path mountPoint) throws Exception {
        ecs.createCluster(r -> r.clusterName("default"));
        subnet = shared.client(Ec2Client.builder(), 1, REGION)
                .describeSubnets()
                .subnets()
                .getFirst()
                .subnetId();
        var created = efs.createFileSystem(r -> r.creationToken("data"));
        id = created.fileSystemId();
        Path root = mountPoint.resolve(created.ownerId()).resolve(REGION).resolve(id);
        String target =
                efs.createMountTarget(r -> r.fileSystemId(id).subnetId(subnet)).mountTargetId();
        String accessPoint = efs.createAccessPoint(r -> r.fileSystemId(id)
                        .rootDirectory(d -> d.path("/apps/shop")
                                .creationInfo(
                                        c -> c.ownerUid(1000L).ownerGid(1000L).permissions("750"))))
                .accessPointId();
        Consumer<EFSVolumeConfiguration.Builder> shop =
                e -> e.transitEncryption("ENABLED").authorizationConfig(a -> a.accessPointId(accessPoint));

        String waiting = start(
                shop,
                "1000",
                "echo first >/data/log; until [ -f /data/go ]; do /bin/busybox sleep 0.2; done; echo last >>/data/log");
        Await.PROCESSES.until("the first line", () -> Files.exists(root.resolve("apps/shop/log")));
        shared.killLeader();
        assertSucceeds(start(
                _ -> {},
                "0",
                "echo second >>/data/apps/shop/log && /bin/busybox ln -s / /data/link && : >/data/apps/shop/go"));
        assertSucceeds(waiting);
        assertThat(root.resolve("apps/shop/log")).hasContent("first\nsecond\nlast");
        assertThat(Files.readAttributes(root.resolve("apps/shop"), "unix:uid,mode"))
                .isEqualTo(Map.of("uid", 1000, "mode", 040750));

        assertThat(awaitStop(start(e -> e.rootDirectory("/link"), "0", ":")).toString())
                .contains("ResourceInitializationError", "'link' is a symbolic link");
        efs.putFileSystemPolicy(
                r -> r.fileSystemId(id)
                        .policy(
                                "{\"Statement\": {\"Effect\": \"Allow\", \"Principal\": \"*\", \"Action\": \"elasticfilesystem:ClientMount\"}}"));
        // Root is nobody now, who may not enter the directory.
        assertSucceeds(start(shop, "0", "! /bin/busybox cat /data/log"));
        efs.putFileSystemPolicy(r -> r.fileSystemId(id).policy("""
                {"Statement": {"Effect": "Allow", "Principal": "*",
                 "Action": ["elasticfilesystem:ClientMount", "elasticfilesystem:ClientRootAccess"]}}"""));
        assertSucceeds(start(shop, "0", "[ -s /data/log ] && ! /bin/busybox touch /data/new"));
        Await.PROCESSES.until("the unmount", () -> !mounts().contains(id));

        efs.deleteMountTarget(r -> r.mountTargetId(target));
        efs.deleteFileSystem(r -> r.fileSystemId(id));
        Await.PROCESSES.until("the deletion of the data", () -> Files.notExists(root));
    }

    private static String mounts() {
        try {
            return Files.readString(Path.of("/proc/self/mountinfo"));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private String start(Consumer<EFSVolumeConfiguration.Builder> options, String user, String script) {
        ecs.registerTaskDefinition(r -> r.family("efs")
                .networkMode("awsvpc")
                .requiresCompatibilitiesWithStrings("FARGATE")
                .cpu("256")
                .memory("512")
                .volumes(v -> v.name("data").efsVolumeConfiguration(e -> options.accept(e.fileSystemId(id))))
                .containerDefinitions(c -> c.name("app")
                        .image(SharedInstallation.IMAGE)
                        .user(user)
                        .entryPoint("/bin/busybox", "sh", "-c")
                        .command(script)
                        .mountPoints(m -> m.sourceVolume("data").containerPath("/data"))));
        var response = ecs.runTask(r -> r.taskDefinition("efs")
                .launchType("FARGATE")
                .networkConfiguration(n -> n.awsvpcConfiguration(a -> a.subnets(subnet))));
        assertThat(response.failures()).isEmpty();
        return response.tasks().getFirst().taskArn();
    }

    private Task awaitStop(String arn) {
        return Await.PROCESSES.value("the end of a task", () -> {
            Task task = ecs.describeTasks(r -> r.tasks(arn)).tasks().getFirst();
            return task.lastStatus().equals("STOPPED") ? task : null;
        });
    }

    private void assertSucceeds(String arn) {
        Task task = awaitStop(arn);
        assertThat(task.containers().getFirst().exitCode()).as(task.toString()).isZero();
    }
}
