package io.gantry.control.services.backup.core;

import io.gantry.common.check.Check;
import io.gantry.common.model.Arn;
import io.gantry.control.kernel.resource.DueIndex;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Present;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.View;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import software.amazon.awssdk.services.backup.model.BackupVaultListMember;
import software.amazon.awssdk.services.backup.model.VaultState;
import software.amazon.awssdk.services.backup.model.VaultType;

/** Declares the state of AWS Backup. */
public final class AwsBackupState {
    public static final String SERVICE_PRINCIPAL = "backup.amazonaws.com";
    private static final int MAX_ROWS = 100_000;

    /** Vaults by name. Recovery points and running jobs refer to them. */
    public static final ResourceType<BackupVaultListMember> VAULTS = type(
                    "backup.vaults", BackupVaultListMember.class, "Backup vault", 300)
            .inUse(name -> new Rejected(
                    "InvalidRequestException",
                    "Backup vault "
                            + name
                            + " cannot be deleted because it contains recovery points or has running jobs."))
            .build();

    /** Plans by id. Selections refer to them. */
    public static final ResourceType<PlanRow> PLANS = type("backup.plans", PlanRow.class, "Backup plan", 300)
            .inUse(_ -> new Rejected(
                    "InvalidRequestException",
                    "Related backup plan selections must be deleted prior to backup plan deletion."))
            .build();

    /** Selections by {@code plan/selection}. */
    public static final ResourceType<SelectionRow> SELECTIONS = type(
                    "backup.selections", SelectionRow.class, "Backup selection", 3_000)
            .build();

    /** Recovery points by ARN. Unfinished restore jobs refer to them. */
    public static final ResourceType<RecoveryPointRow> RECOVERY_POINTS = type(
                    "backup.recoveryPoints", RecoveryPointRow.class, "Recovery point", MAX_ROWS)
            .build();

    public static final ResourceType<BackupJobRow> BACKUP_JOBS = type(
                    "backup.backupJobs", BackupJobRow.class, "Backup job", MAX_ROWS)
            .build();

    public static final ResourceType<RestoreJobRow> RESTORE_JOBS = type(
                    "backup.restoreJobs", RestoreJobRow.class, "Restore job", 10_000)
            .build();

    public static final DueIndex<PlanRow> DUE_PLANS = new DueIndex<>(PLANS, PlanRow::dueAtMillis);
    public static final DueIndex<RecoveryPointRow> DUE_DELETIONS =
            new DueIndex<>(RECOVERY_POINTS, RecoveryPointRow::dueAtMillis);
    public static final DueIndex<BackupJobRow> UNFINISHED_BACKUPS =
            new DueIndex<>(BACKUP_JOBS, BackupJobRow::dueAtMillis);
    public static final DueIndex<RestoreJobRow> UNFINISHED_RESTORES =
            new DueIndex<>(RESTORE_JOBS, RestoreJobRow::dueAtMillis);

    /** How long a finished job is listed. */
    static final Duration JOB_RETENTION = Duration.ofDays(30);

    private static final Table<String, Present> POINTS_BY_RESOURCE = RECOVERY_POINTS
            .table()
            .index(
                    "backup.recoveryPoints.byResource",
                    row -> row.model().point().resourceArn() + ' ' + row.id());

    private AwsBackupState() {}

    static <M> ResourceType.Builder<M> type(String name, Class<M> model, String noun, int quota) {
        return ResourceType.of(name, model, noun, "AlreadyExistsException")
                .quota(quota, "LimitExceededException")
                .tooManyTags("LimitExceededException");
    }

    public static void declare(Schema.Builder schema) {
        List.of(VAULTS, PLANS, SELECTIONS, RECOVERY_POINTS, BACKUP_JOBS, RESTORE_JOBS)
                .forEach(type -> type.declare(schema));
        DirectoryJobs.declare(schema);
    }

    /** The recovery points of a resource, in all vaults. */
    public static Stream<Resource<RecoveryPointRow>> recoveryPointsOf(View state, String resourceArn) {
        String prefix = resourceArn + ' ';
        return state.get(POINTS_BY_RESOURCE)
                .streamFrom(prefix)
                .map(Map.Entry::getKey)
                .takeWhile(key -> key.startsWith(prefix))
                .map(key -> Check.present(RECOVERY_POINTS.find(state, key.substring(prefix.length())), key));
    }

    public static BackupVaultListMember.Builder newVault(AccountRegion region, String name, Instant now) {
        return BackupVaultListMember.builder()
                .backupVaultName(name)
                .backupVaultArn(vaultArn(region, name))
                .vaultType(VaultType.BACKUP_VAULT)
                .vaultState(VaultState.AVAILABLE)
                .creationDate(now)
                .locked(false);
    }

    public static String vaultArn(AccountRegion region, String name) {
        return new Arn("backup", region.region(), region.account(), "backup-vault:" + name).toString();
    }

    /** An id that is the same for equal parts, so that a repeated request creates nothing. */
    public static String derivedId(Object... parts) {
        String text = Arrays.toString(parts);
        byte[] utf16 = new byte[2 * text.length()];
        for (int i = 0; i < text.length(); i++) {
            utf16[2 * i] = (byte) (text.charAt(i) >> 8);
            utf16[2 * i + 1] = (byte) text.charAt(i);
        }
        return UUID.nameUUIDFromBytes(utf16).toString();
    }
}
