package io.gantry.control.services.backup.core;

import io.gantry.control.kernel.resource.Resource;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.backup.model.RestoreJobStatus;
import software.amazon.awssdk.services.backup.model.RestoreJobsListMember;

/**
 * A restore job.
 *
 * @param configuredBy the principal who started it; null for the account's own key
 * @param metadata the request's over the recovery point's, with keys in lower case
 * @param resourceTags for a resource that it creates
 */
public record RestoreJobRow(
        RestoreJobsListMember job,
        @Nullable String configuredBy,
        Map<String, String> metadata,
        Map<String, String> resourceTags) {
    public RestoreJobRow {
        metadata = Collections.unmodifiableMap(new TreeMap<>(metadata));
        resourceTags = Collections.unmodifiableMap(new TreeMap<>(resourceTags));
    }

    /** Orders unfinished jobs by their age; 0 once it has finished. */
    public long dueAtMillis() {
        return job.creationDate() != null && job.completionDate() == null
                ? job.creationDate().toEpochMilli()
                : 0;
    }

    public RestoreJobRow with(Consumer<RestoreJobsListMember.Builder> change) {
        return new RestoreJobRow(job.toBuilder().applyMutation(change).build(), configuredBy, metadata, resourceTags);
    }

    /**
     * The row in a final state. It no longer keeps its recovery point from being deleted.
     *
     * @param error null if it succeeded
     */
    public static Resource<RestoreJobRow> finished(Resource<RestoreJobRow> row, @Nullable String error, Instant now) {
        RestoreJobsListMember job = row.model().job().toBuilder()
                .status(error == null ? RestoreJobStatus.COMPLETED : RestoreJobStatus.FAILED)
                .percentDone(error == null ? "100.00%" : "0.00%")
                .statusMessage(error)
                .completionDate(now)
                .build();
        return row.withModel(new RestoreJobRow(job, null, Map.of(), Map.of()))
                .withReferences(List.of())
                .expiringAt(now.plus(AwsBackupState.JOB_RETENTION).toEpochMilli());
    }
}
