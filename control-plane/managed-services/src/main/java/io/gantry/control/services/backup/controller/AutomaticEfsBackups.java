package io.gantry.control.services.backup.controller;

import static io.gantry.control.services.backup.core.AwsBackupState.BACKUP_JOBS;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gantry.common.model.Arn;
import io.gantry.control.aws.RegionLoop.Scope;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands.PutResource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.backup.core.AwsBackupState;
import io.gantry.control.services.backup.core.BackupJobRow;
import io.gantry.control.services.efs.core.EfsState;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import software.amazon.awssdk.services.backup.model.BackupJob;

/** Creates a daily job for each file system whose backup policy is enabled. */
final class AutomaticEfsBackups {
    private static final String VAULT = "aws/efs/automatic-backup-vault";
    public static final String ROLE = "role/aws-service-role/backup.amazonaws.com/AWSServiceRoleForBackup";
    private static final Duration TIME_OF_DAY = Duration.ofHours(5);
    private static final long RETENTION_DAYS = 35;

    private AutomaticEfsBackups() {}

    static CompletableFuture<?> run(Scope scope) {
        Instant now = scope.node().clock().now();
        Instant occurrence = now.minus(TIME_OF_DAY).truncatedTo(ChronoUnit.DAYS).plus(TIME_OF_DAY);
        List<BackupJobRow> jobs = EfsState.FILE_SYSTEMS
                .list(scope.state(), "")
                .filter(row -> row.model().automaticBackups()
                        && (row.createdAtMillis() < occurrence.toEpochMilli() || row.isPostdated(scope.state())))
                .map(row -> job(scope.region(), row.model().description().fileSystemArn(), occurrence, now))
                .filter(row -> BACKUP_JOBS.find(scope.state(), row.job().backupJobId()) == null)
                .toList();
        if (jobs.isEmpty()) {
            return completedFuture(null);
        }
        // Rejected, without harm, if the vault exists.
        return scope.commands()
                .submit(new PutResource(Resource.of(
                        VAULT,
                        AwsBackupState.newVault(scope.region(), VAULT, now).build())))
                .thenCompose(_ -> CompletableFuture.allOf(jobs.stream()
                        .map(job -> JobScheduler.create(scope, job))
                        .toArray(CompletableFuture<?>[]::new)));
    }

    private static BackupJobRow job(AccountRegion region, String arn, Instant occurrence, Instant now) {
        BackupJob job = BackupJobRow.created(AwsBackupState.derivedId(VAULT, occurrence, arn), region, VAULT, now)
                .resourceArn(arn)
                .resourceType("EFS")
                .iamRoleArn(new Arn("iam", "", region.account(), ROLE).toString())
                .startBy(now.plus(Duration.ofMinutes(BackupJobRow.DEFAULT_START_WINDOW_MINUTES)))
                .recoveryPointLifecycle(lifecycle -> lifecycle.deleteAfterDays(RETENTION_DAYS))
                .build();
        return new BackupJobRow(job, null, BackupJobRow.DEFAULT_COMPLETION_WINDOW_MINUTES, Map.of(), Map.of());
    }
}
