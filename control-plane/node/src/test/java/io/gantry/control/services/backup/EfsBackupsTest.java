package io.gantry.control.services.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.WorkerId;
import io.gantry.common.volume.VolumeJob;
import io.gantry.control.aws.VolumeWork;
import io.gantry.control.aws.restic.ResticRepositories;
import io.gantry.control.aws.restic.core.ResticState;
import io.gantry.control.services.backup.core.DirectoryJobs;
import io.gantry.control.services.backup.resource.DirectoryWork;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.backup.model.BackupJobState;
import software.amazon.awssdk.services.backup.model.RestoreJobStatus;
import software.amazon.awssdk.services.ecs.EcsClient;

/** The test acts as the workers. */
final class EfsBackupsTest extends BackupFixture {
    private final EcsClient ecs = node.client(EcsClient.builder());
    private final String fileSystem =
            efs.createFileSystem(r -> r.creationToken("data")).fileSystemArn();
    private final VolumeWork work = new DirectoryWork(new ResticRepositories(node.context));
    private final FakeBackupWorkers workers = new FakeBackupWorkers(node);

    @Test
    void restoresIntoADirectoryOfTheSameOrOfANewFileSystem() {
        WorkerId worker = workers.connectWorker(ecs);
        String id = startBackup(fileSystem);
        String root = "123456789012/us-east-1/";
        assertThat(workers.finish(worker, null).directory()).isEqualTo(root + idOf(fileSystem));
        String point = job(id).recoveryPointArn();
        assertThat(job(id).backupSizeInBytes()).isEqualTo(42);

        startRestore(point, Map.of());
        VolumeJob same = workers.finish(worker, null);
        assertThat(same.directory()).startsWith(root + idOf(fileSystem) + "/aws-backup-restore_");
        assertThat(same.snapshotId()).isEqualTo("of-" + id);

        efs.deleteFileSystem(r -> r.fileSystemId(idOf(fileSystem)));
        fails("InvalidParameterValueException", "does not exist", () -> startRestore(point, Map.of()));
        String restore = startRestore(point, Map.of("newFileSystem", "true", "CreationToken", "again"));
        VolumeJob other = workers.finish(worker, null);
        String created = efs.describeFileSystems(r -> r.creationToken("again"))
                .fileSystems()
                .getFirst()
                .fileSystemArn();
        assertThat(other.directory()).startsWith(root + idOf(created) + "/aws-backup-restore_");
        assertThat(restoreJob(restore).createdResourceArn()).isEqualTo(created);
        assertThat(restoreJob(restore).status()).isEqualTo(RestoreJobStatus.COMPLETED);
    }

    @Test
    void jobsRunInTurnAndTheLastDeletionRemovesTheRepository() {
        WorkerId worker = workers.connectWorker(ecs);
        startBackup(fileSystem);
        startBackup(fileSystem);
        String first = workers.finish(worker, null).id();
        String second = workers.finish(worker, null).id();

        backup.deleteRecoveryPoint(
                r -> r.backupVaultName("vault").recoveryPointArn(job(first).recoveryPointArn()));
        VolumeJob forget = workers.finish(worker, null);
        assertThat(List.of(forget.kind(), forget.snapshotId()))
                .containsExactly(VolumeJob.Kind.FORGET_SNAPSHOT, "of-" + first);
        assertThat(state().get(ResticState.REPOSITORIES).size()).isOne();

        backup.deleteRecoveryPoint(
                r -> r.backupVaultName("vault").recoveryPointArn(job(second).recoveryPointArn()));
        pass(5);
        assertThat(work.jobs(workers.scope(worker))).isEmpty();
        assertThat(state().get(ResticState.REPOSITORIES).size()).isZero();
    }

    @Test
    void aJobMovesToAnotherWorkerAndFailsWithItsError() {
        WorkerId first = workers.connectWorker(ecs);
        String id = startBackup(fileSystem);
        pass(5);
        WorkerId second = workers.connectWorker(ecs);
        ecs.deregisterContainerInstance(
                r -> r.containerInstance(first.toString()).force(true));

        workers.finish(second, "the object store is full");

        assertThat(job(id).state()).isEqualTo(BackupJobState.FAILED);
        assertThat(job(id).statusMessage()).isEqualTo("the object store is full");
        assertThat(points()).isEmpty();
        assertThat(state().get(ResticState.REPOSITORIES).size()).isZero();
    }

    @Test
    void theRoleMustAllowTheBackup() {
        workers.connectWorker(ecs);
        iam.detachRolePolicy(r -> r.roleName("backup").policyArn(POLICY + "Backup"));

        String id = startBackup(fileSystem);
        pass(5);

        assertThat(job(id).statusMessage()).contains("elasticfilesystem:Backup");
    }

    @Test
    @Tag("slow")
    void aBackupPolicyStartsADailyJobWhichExpiresWithoutAWorker() {
        efs.putBackupPolicy(r -> r.fileSystemId(idOf(fileSystem)).backupPolicy(p -> p.status("ENABLED")));

        pass((int) Math.floorMod(5 * 3600 - node.time.nowMillis() / 1000, 24 * 3600L) + 9 * 3600);

        String vault = backup.describeBackupVault(r -> r.backupVaultName("aws/efs/automatic-backup-vault"))
                .backupVaultName();
        assertThat(backup.listBackupJobs(r -> r.byBackupVaultName(vault)).backupJobs())
                .singleElement()
                .satisfies(job -> assertThat(job.stateAsString() + job.statusMessage())
                        .startsWith("EXPIRED")
                        .contains("No connected worker"));
    }

    @Test
    void theDataOfAFailedOrStoppedBackupIsPruned() {
        WorkerId worker = workers.connectWorker(ecs);
        startBackup(fileSystem);
        workers.finish(worker, null);
        String failed = startBackup(fileSystem);
        workers.finish(worker, "the worker cannot read a file");
        assertPrunes(workers.finish(worker, null), failed);

        workers.connect(worker);
        String stopped = startBackup(fileSystem);
        pass(5);
        backup.stopBackupJob(r -> r.backupJobId(stopped));
        assertPrunes(workers.finish(worker, null), stopped);
        assertThat(work.jobs(workers.scope(worker))).isEmpty();
        assertThat(points()).hasSize(1);
    }

    @Test
    void pruningThatFailsIsRepeatedTheNextDay() {
        WorkerId worker = workers.connectWorker(ecs);
        startBackup(fileSystem);
        workers.finish(worker, null);
        String failed = startBackup(fileSystem);
        workers.finish(worker, "the backup store is unreachable");
        VolumeJob first = workers.finish(worker, "the backup store is unreachable");
        assertThat(work.jobs(workers.scope(worker))).isEmpty();

        node.time.skip(Duration.ofDays(1));
        workers.connect(worker);
        VolumeJob second = workers.finish(worker, null);

        assertPrunes(second, failed);
        assertThat(second.id()).isNotEqualTo(first.id());
        assertThat(state().get(DirectoryJobs.TYPE.table()).size()).isZero();
    }

    private static void assertPrunes(VolumeJob job, String backupJobId) {
        assertThat(job.kind()).isEqualTo(VolumeJob.Kind.FORGET_SNAPSHOT);
        assertThat(job.snapshotId()).isEqualTo(backupJobId);
    }
}
