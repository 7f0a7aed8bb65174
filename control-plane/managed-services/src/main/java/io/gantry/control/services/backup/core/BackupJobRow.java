package io.gantry.control.services.backup.core;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.backup.model.BackupJob;
import software.amazon.awssdk.services.backup.model.BackupJobState;
import software.amazon.awssdk.services.backup.model.DescribeRecoveryPointResponse;
import software.amazon.awssdk.services.backup.model.RecoveryPointStatus;
import software.amazon.awssdk.services.backup.model.StorageClass;
import software.amazon.awssdk.services.backup.model.VaultType;

/**
 * A backup job.
 *
 * @param configuredBy the principal who started it or created its selection; null for the account's own key
 * @param recoveryPointTags once it runs, with those of the resource
 * @param restoreMetadata the resource's settings when the job began to run
 */
public record BackupJobRow(
        BackupJob job,
        @Nullable String configuredBy,
        long completionWindowMinutes,
        Map<String, String> recoveryPointTags,
        Map<String, String> restoreMetadata) {
    public static final long DEFAULT_START_WINDOW_MINUTES = 8 * 60;
    public static final long DEFAULT_COMPLETION_WINDOW_MINUTES = 7 * 24 * 60;

    public BackupJobRow {
        recoveryPointTags = Collections.unmodifiableMap(new TreeMap<>(recoveryPointTags));
        restoreMetadata = Collections.unmodifiableMap(new TreeMap<>(restoreMetadata));
    }

    /** The members that all new jobs have. */
    public static BackupJob.Builder created(String id, AccountRegion region, String vault, Instant now) {
        return BackupJob.builder()
                .backupJobId(id)
                .accountId(region.account())
                .backupVaultName(vault)
                .backupVaultArn(AwsBackupState.vaultArn(region, vault))
                .creationDate(now)
                .state(BackupJobState.CREATED)
                .percentDone("0.0")
                .isParent(false);
    }

    /** Orders unfinished jobs by their age; 0 once it has finished. */
    public long dueAtMillis() {
        return job.creationDate() != null && job.completionDate() == null
                ? job.creationDate().toEpochMilli()
                : 0;
    }

    public BackupJobRow with(Consumer<BackupJob.Builder> change) {
        return new BackupJobRow(
                job.toBuilder().applyMutation(change).build(),
                configuredBy,
                completionWindowMinutes,
                recoveryPointTags,
                restoreMetadata);
    }

    /** The job once it runs. The recovery point gets as many of the resource's tags as fit. */
    public BackupJobRow running(ProtectableResource resource, Instant now) {
        var tags = new TreeMap<>(recoveryPointTags);
        resource.tags().forEach((key, value) -> {
            if (!key.startsWith("aws:") && tags.size() < ProtectableResource.MAX_TAGS) {
                tags.putIfAbsent(key, value);
            }
        });
        return new BackupJobRow(job, configuredBy, completionWindowMinutes, tags, resource.restoreMetadata())
                .with(each -> each.state(BackupJobState.RUNNING)
                        .initiationDate(now)
                        .resourceName(resource.tags().get("Name")));
    }

    public boolean isPastCompletionWindow(Instant now) {
        return now.isAfter(job.initiationDate().plus(Duration.ofMinutes(completionWindowMinutes)));
    }

    /** The row in a final state. It no longer keeps its vault from being deleted. */
    public static Resource<BackupJobRow> finished(
            Resource<BackupJobRow> row, BackupJobState state, @Nullable String message, Instant now) {
        BackupJob job = row.model().job().toBuilder()
                .state(state)
                .statusMessage(message)
                .completionDate(now)
                .build();
        return row.withModel(new BackupJobRow(job, null, 0, Map.of(), Map.of()))
                .withReferences(List.of())
                .expiringAt(now.plus(AwsBackupState.JOB_RETENTION).toEpochMilli());
    }

    /**
     * The recovery point of a job whose size and recovery point's ARN are set.
     *
     * @param references what it keeps from being deleted, besides its vault
     */
    public Resource<RecoveryPointRow> recoveryPoint(String snapshotId, List<String> references, Instant now) {
        DescribeRecoveryPointResponse point = DescribeRecoveryPointResponse.builder()
                .recoveryPointArn(job.recoveryPointArn())
                .backupVaultName(job.backupVaultName())
                .backupVaultArn(job.backupVaultArn())
                .vaultType(VaultType.BACKUP_VAULT)
                .resourceArn(job.resourceArn())
                .resourceType(job.resourceType())
                .resourceName(job.resourceName())
                .createdBy(job.createdBy())
                .iamRoleArn(job.iamRoleArn())
                .status(RecoveryPointStatus.COMPLETED)
                .creationDate(job.initiationDate())
                .initiationDate(job.initiationDate())
                .completionDate(now)
                .backupSizeInBytes(job.backupSizeInBytes())
                .isEncrypted(true)
                .isParent(false)
                .storageClass(StorageClass.WARM)
                .build();
        return Resource.of(
                        job.recoveryPointArn(),
                        new RecoveryPointRow(point, snapshotId, restoreMetadata)
                                .withLifecycle(job.recoveryPointLifecycle()))
                .withTags(recoveryPointTags)
                .withReferences(Stream.concat(
                                Stream.of(AwsBackupState.VAULTS.reference(job.backupVaultName())), references.stream())
                        .toList());
    }
}
