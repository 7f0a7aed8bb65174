package io.gantry.control.services.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsMessage.GantryVolumeMessage;
import io.gantry.common.acs.AcsMessage.GantryVolumeStatusMessage;
import io.gantry.common.model.FileSystemKey;
import io.gantry.common.model.WorkerId;
import io.gantry.common.volume.JobStatus;
import io.gantry.common.volume.VolumeJob;
import io.gantry.control.aws.VolumeWork;
import io.gantry.control.aws.restic.ResticRepositories;
import io.gantry.control.aws.restic.core.ResticState;
import io.gantry.control.services.backup.core.DirectoryJobs;
import io.gantry.control.services.backup.resource.DirectoryWork;
import io.gantry.control.services.ecs.core.command.InstanceCommand.ConnectWorker;
import io.gantry.control.services.ecs.core.state.Worker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.backup.model.BackupJobState;
import software.amazon.awssdk.services.backup.model.RestoreJobStatus;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.Attribute;
import software.amazon.awssdk.services.ecs.model.Resource;

/** The test acts as the workers. */
final class EfsBackupsTest extends BackupFixture {
    private final EcsClient ecs = node.client(EcsClient.builder());
    private final String fileSystem =
            efs.createFileSystem(r -> r.creationToken("data")).fileSystemArn();
    private final VolumeWork work = new DirectoryWork(new ResticRepositories(node.context));

    private WorkerId connectWorker() {
        ecs.createCluster(r -> r.clusterName("default"));
        String arn =
                ecs.registerContainerInstance(
                                r ->
                                        r.attributes(
                                                        Attribute.builder()
                                                                .name(FileSystemKey.CAPABILITY)
                                                                .build(),
                                                        Attribute.builder()
                                                                .name(
                                                                        GantryVolumeMessage
                                                                                .BACKUP_CAPABILITY)
                                                                .build())
                                                .totalResources(
                                                        Resource.builder()
                                                                .name("CPU")
                                                                .type("INTEGER")
                                                                .integerValue(1024)
                                                                .build(),
                                                        Resource.builder()
                                                                .name("MEMORY")
                                                                .type("INTEGER")
                                                                .integerValue(1024)
                                                                .build()))
                        .containerInstance()
                        .containerInstanceArn();
        WorkerId worker = WorkerId.parse(idOf(arn));
        connect(worker);
        return worker;
    }

    private void connect(WorkerId worker) {
        node.submit(new ConnectWorker(worker, "n1", new Worker.AgentVersion(null, null, null)));
    }

    private VolumeWork.Scope scope(WorkerId worker) {
        return new VolumeWork.Scope(worker, state().realm().home(), state(), true);
    }

    /** Waits for the worker's one job, and reports its end. */
    private VolumeJob finish(WorkerId worker, String error) {
        pass(5);
        List<VolumeJob> jobs = work.jobs(scope(worker));
        assertThat(jobs).hasSize(1);
        String id = jobs.getFirst().id();
        var status =
                new JobStatus(
                        id,
                        error == null ? JobStatus.State.SUCCEEDED : JobStatus.State.FAILED,
                        "of-" + id,
                        1,
                        42,
                        error);
        work.reported(scope(worker), new GantryVolumeStatusMessage(List.of(), List.of(status), 0))
                .forEach(node::submit);
        pass(2);
        return jobs.getFirst();
    }

    @Test
    void restoresIntoADirectoryOfTheSameOrOfANewFileSystem() {
        WorkerId worker = connectWorker();
        String id = startBackup(fileSystem);
        String root = "123456789012/us-east-1/";
        assertThat(finish(worker, null).directory()).isEqualTo(root + idOf(fileSystem));
        String point = job(id).recoveryPointArn();
        assertThat(job(id).backupSizeInBytes()).isEqualTo(42);

        startRestore(point, Map.of());
        VolumeJob same = finish(worker, null);
        assertThat(same.directory()).startsWith(root + idOf(fileSystem) + "/aws-backup-restore_");
        assertThat(same.snapshotId()).isEqualTo("of-" + id);

        efs.deleteFileSystem(r -> r.fileSystemId(idOf(fileSystem)));
        fails(
                "InvalidParameterValueException",
                "does not exist",
                () -> startRestore(point, Map.of()));
        String restore =
                startRestore(point, Map.of("newFileSystem", "true", "CreationToken", "again"));
        VolumeJob other = finish(worker, null);
        String created =
                efs.describeFileSystems(r -> r.creationToken("again"))
                        .fileSystems()
                        .getFirst()
                        .fileSystemArn();
        assertThat(other.directory()).startsWith(root + idOf(created) + "/aws-backup-restore_");
        assertThat(restoreJob(restore).createdResourceArn()).isEqualTo(created);
        assertThat(restoreJob(restore).status()).isEqualTo(RestoreJobStatus.COMPLETED);
    }

    @Test
    void jobsRunInTurnAndTheLastDeletionRemovesTheRepository() {
        WorkerId worker = connectWorker();
        startBackup(fileSystem);
        startBackup(fileSystem);
        String first = finish(worker, null).id();
        String second = finish(worker, null).id();

        backup.deleteRecoveryPoint(
                r -> r.backupVaultName("vault").recoveryPointArn(job(first).recoveryPointArn()));
        VolumeJob forget = finish(worker, null);
        assertThat(List.of(forget.kind(), forget.snapshotId()))
                .containsExactly(VolumeJob.Kind.FORGET_SNAPSHOT, "of-" + first);
        assertThat(state().get(ResticState.REPOSITORIES).size()).isOne();

        backup.deleteRecoveryPoint(
                r -> r.backupVaultName("vault").recoveryPointArn(job(second).recoveryPointArn()));
        pass(5);
        assertThat(work.jobs(scope(worker))).isEmpty();
        assertThat(state().get(ResticState.REPOSITORIES).size()).isZero();
    }

    @Test
    void aJobMovesToAnotherWorkerAndFailsWithItsError() {
        WorkerId first = connectWorker();
        String id = startBackup(fileSystem);
        pass(5);
        WorkerId second = connectWorker();
        ecs.deregisterContainerInstance(r -> r.containerInstance(first.toString()).force(true));

        finish(second, "the object store is full");

        assertThat(job(id).state()).isEqualTo(BackupJobState.FAILED);
        assertThat(job(id).statusMessage()).isEqualTo("the object store is full");
        assertThat(points()).isEmpty();
        assertThat(state().get(ResticState.REPOSITORIES).size()).isZero();
    }

    @Test
    void theRoleMustAllowTheBackup() {
        connectWorker();
        iam.detachRolePolicy(r -> r.roleName("backup").policyArn(POLICY + "Backup"));

        String id = startBackup(fileSystem);
        pass(5);

        assertThat(job(id).statusMessage()).contains("elasticfilesystem:Backup");
    }

    @Test
    @Tag("slow")
    void aBackupPolicyStartsADailyJobWhichExpiresWithoutAWorker() {
        efs.putBackupPolicy(
                r -> r.fileSystemId(idOf(fileSystem)).backupPolicy(p -> p.status("ENABLED")));

        pass((int) Math.floorMod(5 * 3600 - node.time.nowMillis() / 1000, 24 * 3600L) + 9 * 3600);

        String vault =
                backup.describeBackupVault(r -> r.backupVaultName("aws/efs/automatic-backup-vault"))
                        .backupVaultName();
        assertThat(backup.listBackupJobs(r -> r.byBackupVaultName(vault)).backupJobs())
                .singleElement()
                .satisfies(
                        job ->
                                assertThat(job.stateAsString() + job.statusMessage())
                                        .startsWith("EXPIRED")
                                        .contains("No connected worker"));
    }

    @Test
    void theDataOfAFailedOrStoppedBackupIsPruned() {
        WorkerId worker = connectWorker();
        startBackup(fileSystem);
        finish(worker, null);
        String failed = startBackup(fileSystem);
        finish(worker, "the worker cannot read a file");
        assertPrunes(finish(worker, null), failed);

        connect(worker);
        String stopped = startBackup(fileSystem);
        pass(5);
        backup.stopBackupJob(r -> r.backupJobId(stopped));
        assertPrunes(finish(worker, null), stopped);
        assertThat(work.jobs(scope(worker))).isEmpty();
        assertThat(points()).hasSize(1);
    }

    @Test
    void pruningThatFailsIsRepeatedTheNextDay() {
        WorkerId worker = connectWorker();
        startBackup(fileSystem);
        finish(worker, null);
        String failed = startBackup(fileSystem);
        finish(worker, "the backup store is unreachable");
        VolumeJob first = finish(worker, "the backup store is unreachable");
        assertThat(work.jobs(scope(worker))).isEmpty();

        node.time.skip(Duration.ofDays(1));
        connect(worker);
        VolumeJob second = finish(worker, null);

        assertPrunes(second, failed);
        assertThat(second.id()).isNotEqualTo(first.id());
        assertThat(state().get(DirectoryJobs.TYPE.table()).size()).isZero();
    }

    private static void assertPrunes(VolumeJob job, String backupJobId) {
        assertThat(job.kind()).isEqualTo(VolumeJob.Kind.FORGET_SNAPSHOT);
        assertThat(job.snapshotId()).isEqualTo(backupJobId);
    }
}
