package io.gantry.control.services.backup.core;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.backup.model.DescribeRecoveryPointResponse;
import software.amazon.awssdk.services.backup.model.Lifecycle;
import software.amazon.awssdk.services.backup.model.RecoveryPointStatus;

/**
 * A completed backup.
 *
 * @param snapshotId the EBS snapshot, or restic's snapshot of a file system
 * @param restoreMetadata the resource's settings when it was backed up
 */
public record RecoveryPointRow(
        DescribeRecoveryPointResponse point, String snapshotId, Map<String, String> restoreMetadata) {
    public RecoveryPointRow {
        restoreMetadata = Collections.unmodifiableMap(new TreeMap<>(restoreMetadata));
    }

    /** When it must be deleted; 0 for never. */
    public long dueAtMillis() {
        if (isDeleting()) {
            return point.creationDate().toEpochMilli();
        }
        Instant deleteAt = point.calculatedLifecycle() == null
                ? null
                : point.calculatedLifecycle().deleteAt();
        return deleteAt == null ? 0 : deleteAt.toEpochMilli();
    }

    public boolean isDeleting() {
        return point.status() == RecoveryPointStatus.DELETING;
    }

    public RecoveryPointRow with(Consumer<DescribeRecoveryPointResponse.Builder> change) {
        var builder = point.toBuilder();
        change.accept(builder);
        return new RecoveryPointRow(builder.build(), snapshotId, restoreMetadata);
    }

    /** Sets the retention, which counts from the creation. Null and -1 days mean for ever. */
    public RecoveryPointRow withLifecycle(@Nullable Lifecycle lifecycle) {
        Long days = lifecycle == null ? null : lifecycle.deleteAfterDays();
        Instant deleteAt =
                days == null || days <= 0 ? null : point.creationDate().plus(Duration.ofDays(days));
        return with(each -> each.lifecycle(lifecycle).calculatedLifecycle(times -> times.deleteAt(deleteAt)));
    }
}
