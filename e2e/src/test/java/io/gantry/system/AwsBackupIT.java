package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.backup.BackupClient;
import software.amazon.awssdk.services.backup.model.BackupJobState;
import software.amazon.awssdk.services.backup.model.RestoreJobStatus;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.MountPoint;
import software.amazon.awssdk.services.ecs.model.Task;
import software.amazon.awssdk.services.ecs.model.TaskManagedEBSVolumeConfiguration;
import software.amazon.awssdk.services.ecs.model.Volume;
import software.amazon.awssdk.services.efs.EfsClient;

/** What a task wrote to a volume and a file system is backed up, lost and restored. */
@Tag("storage")
@SuppressWarnings("unchecked") // The SDK takes several lambdas as an array.
final class AwsBackupIT {
    private static final String REGION = "ap-east-2";

    private EcsClient ecs;
    private EfsClient efs;
    private BackupClient backup;
    private String subnet;
    private String role;

    @Test
    void backsUpAndRestoresThroughLeaderKills() throws Exception {
        SharedInstallation shared = SharedInstallation.get();
        ecs = shared.client(EcsClient.builder(), 1, REGION);
        efs = shared.client(EfsClient.builder(), 1, REGION);
        backup = shared.client(BackupClient.builder(), 1, REGION);
        Ec2Client ec2 = shared.client(Ec2Client.builder(), 1, REGION);
        ecs.createCluster(r -> r.clusterName("default"));
        backup.createBackupVault(r -> r.backupVaultName("vault"));
        subnet = ec2.describeSubnets().subnets().getFirst().subnetId();
        var fileSystem = efs.createFileSystem(r -> r.creationToken("data"));
        role = "arn:aws:iam::" + fileSystem.ownerId() + ":role/backup";

        String target = mountTarget(fileSystem.fileSystemId());
        run(
                fileSystem.fileSystemId(),
                null,
                "echo blocks >/ebs/file && mkdir /efs/dir && echo files >/efs/dir/file && chown 1000 /efs/dir/file");
        String volume = ec2.describeVolumes().volumes().getFirst().volumeId();
        List<String> jobs = Stream.of(
                        "arn:aws:ec2:%s:%s:volume/%s".formatted(REGION, fileSystem.ownerId(), volume),
                        fileSystem.fileSystemArn())
                .map(this::startBackup)
                .toList();
        Await.PROCESSES.until(
                "a snapshot", () -> !ec2.describeSnapshots().snapshots().isEmpty());
        shared.killLeader();
        String volumePoint = awaitBackup(jobs.getFirst());
        String filesPoint = awaitBackup(jobs.getLast());
        assertThat(ec2.describeSnapshots().snapshots()).hasSize(1);

        awaitRestore(restore(filesPoint, Map.of("newFileSystem", "false")));
        run(
                fileSystem.fileSystemId(),
                null,
                "[ $(cat /efs/dir/file /efs/aws-backup-restore_*/dir/file | grep -c files) = 2 ]");

        efs.deleteMountTarget(r -> r.mountTargetId(target));
        efs.deleteFileSystem(r -> r.fileSystemId(fileSystem.fileSystemId()));
        ec2.deleteVolume(r -> r.volumeId(volume));
        String volumeJob = restore(volumePoint, Map.of());
        String filesJob = restore(filesPoint, Map.of("newFileSystem", "true"));
        Await.PROCESSES.until(
                "a file system", () -> !efs.describeFileSystems().fileSystems().isEmpty());
        shared.killLeader();
        String newVolume = awaitRestore(volumeJob);
        String newFileSystem = awaitRestore(filesJob);
        assertThat(ec2.describeVolumes().volumes()).hasSize(1);
        assertThat(efs.describeFileSystems().fileSystems()).hasSize(1);

        // A task gets an existing volume's data through a snapshot of it.
        String snapshot = ec2.createSnapshot(r -> r.volumeId(newVolume)).snapshotId();
        mountTarget(newFileSystem);
        run(
                newFileSystem,
                snapshot,
                "grep -x blocks /ebs/file && cd /efs/aws-backup-restore_*/dir && grep -x files file && [ $(stat -c %u file) = 1000 ]");

        List.of(volumePoint, filesPoint)
                .forEach(point -> backup.deleteRecoveryPoint(
                        r -> r.backupVaultName("vault").recoveryPointArn(point)));
        Await.PROCESSES.until("an empty vault", () -> recoveryPoints() == 0);
        backup.deleteBackupVault(r -> r.backupVaultName("vault"));
    }

    private String mountTarget(String fileSystem) {
        return efs.createMountTarget(r -> r.fileSystemId(fileSystem).subnetId(subnet))
                .mountTargetId();
    }

    private String startBackup(String resource) {
        return backup.startBackupJob(
                        r -> r.backupVaultName("vault").resourceArn(resource).iamRoleArn(role))
                .backupJobId();
    }

    private long recoveryPoints() {
        return backup.describeBackupVault(r -> r.backupVaultName("vault")).numberOfRecoveryPoints();
    }

    /** Returns the ARN of the recovery point. */
    private String awaitBackup(String id) {
        Await.PROCESSES.until(
                "the end of a backup",
                () -> backup.describeBackupJob(r -> r.backupJobId(id)).completionDate() != null);
        var job = backup.describeBackupJob(r -> r.backupJobId(id));
        assertThat(job.state()).as(job.toString()).isEqualTo(BackupJobState.COMPLETED);
        return job.recoveryPointArn();
    }

    private String restore(String point, Map<String, String> metadata) {
        return backup.startRestoreJob(
                        r -> r.recoveryPointArn(point).iamRoleArn(role).metadata(metadata))
                .restoreJobId();
    }

    /** Returns the id of the restored resource. */
    private String awaitRestore(String id) {
        Await.PROCESSES.until(
                "the end of a restore",
                () -> backup.describeRestoreJob(r -> r.restoreJobId(id)).completionDate() != null);
        var job = backup.describeRestoreJob(r -> r.restoreJobId(id));
        assertThat(job.status()).as(job.toString()).isEqualTo(RestoreJobStatus.COMPLETED);
        return job.createdResourceArn().substring(job.createdResourceArn().lastIndexOf('/') + 1);
    }

    /** Runs a script with the file system at /efs and a new volume at /ebs. Only the first volume is kept. */
    private void run(String fileSystem, String snapshot, String script) {
        int revision = register(fileSystem, script);
        var volume = TaskManagedEBSVolumeConfiguration.builder()
                .roleArn(role)
                .sizeInGiB(1)
                .snapshotId(snapshot)
                .terminationPolicy(p -> p.deleteOnTermination(revision > 1))
                .build();
        var response = ecs.runTask(r -> r.taskDefinition("data")
                .launchType("FARGATE")
                .networkConfiguration(n -> n.awsvpcConfiguration(a -> a.subnets(subnet)))
                .volumeConfigurations(v -> v.name("ebs").managedEBSVolume(volume)));
        assertThat(response.failures()).isEmpty();
        String arn = response.tasks().getFirst().taskArn();
        Task task = Await.PROCESSES.value("the end of a task", () -> {
            Task now = ecs.describeTasks(r -> r.tasks(arn)).tasks().getFirst();
            return now.lastStatus().equals("STOPPED") ? now : null;
        });
        assertThat(task.containers().getFirst().exitCode()).as(task.toString()).isZero();
    }

    /** Returns the revision. */
    private int register(String fileSystem, String script) {
        Volume files = Volume.builder()
                .name("efs")
                .efsVolumeConfiguration(e -> e.fileSystemId(fileSystem))
                .build();
        Volume blocks = Volume.builder().name("ebs").configuredAtLaunch(true).build();
        ContainerDefinition app = ContainerDefinition.builder()
                .name("app")
                .image(SharedInstallation.IMAGE)
                .user("0")
                .entryPoint("/bin/busybox", "sh", "-c")
                .command(script)
                .mountPoints(mountPoint(files), mountPoint(blocks))
                .build();
        return ecs.registerTaskDefinition(r -> r.family("data")
                        .networkMode("awsvpc")
                        .requiresCompatibilitiesWithStrings("FARGATE")
                        .cpu("256")
                        .memory("512")
                        .volumes(files, blocks)
                        .containerDefinitions(app))
                .taskDefinition()
                .revision();
    }

    private static MountPoint mountPoint(Volume volume) {
        return MountPoint.builder()
                .sourceVolume(volume.name())
                .containerPath("/" + volume.name())
                .build();
    }
}
