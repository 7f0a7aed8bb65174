package io.gantry.control.services.backup.core;

import io.gantry.control.aws.restic.core.ResticState;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.services.efs.core.EfsState;
import software.amazon.awssdk.services.backup.model.BackupJobState;

/** Declares the jobs that workers run for EFS file systems. Each file system has one repository. */
public final class DirectoryJobs {
    /** Deletes the repository of a file system that has no recovery point and no running backup. */
    public record DeleteUnusedRepository(String fileSystemArn) implements Command {}

    /** By the id of their backup or restore job; a deletion has an id of its own. */
    public static final ResourceType<DirectoryJob> TYPE = AwsBackupState.type(
                    "backup.directoryJobs", DirectoryJob.class, "Job", Integer.MAX_VALUE)
            .build();

    private DirectoryJobs() {}

    static void declare(Schema.Builder schema) {
        TYPE.declare(schema);
        schema.command(
                "backup.deleteUnusedRepository",
                FeatureLevel.V2,
                DeleteUnusedRepository.class,
                DirectoryJobs::deleteUnused);
    }

    private static Reply deleteUnused(Tx tx, DeleteUnusedRepository command) {
        String arn = command.fileSystemArn();
        boolean used = AwsBackupState.recoveryPointsOf(tx, arn).findAny().isPresent()
                || AwsBackupState.UNFINISHED_BACKUPS
                        .all(tx)
                        .map(row -> row.model().job())
                        .anyMatch(job -> job.resourceArn().equals(arn) && job.state() == BackupJobState.RUNNING);
        if (used) {
            return Reply.DONE;
        }
        String repository = EfsState.idOf(arn);
        TYPE.list(tx, "")
                .filter(row -> row.model().repository().equals(repository))
                .toList()
                .forEach(row -> TYPE.delete(tx, row.id()));
        return tx.apply(new ResticState.DeleteRepository(repository));
    }
}
