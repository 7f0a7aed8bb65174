package io.gantry.control.services.backup.resource;

import io.gantry.common.model.Arn;
import io.gantry.common.wire.Identity;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.RegionLoop.Scope;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.backup.core.BackupJobRow;
import io.gantry.control.services.backup.core.ProtectableResource;
import io.gantry.control.services.backup.core.RecoveryPointRow;
import io.gantry.control.services.backup.core.RestoreJobRow;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.backup.model.BackupJob;

/**
 * Backs up and restores one type of resource. The leader calls it each second for each unfinished job, so a method
 * derives its next step from the state, and must not block. It fails a job by an {@code AwsServiceException} that is
 * not retryable.
 */
public interface ResourceDriver {
    /** How far a backup job has come. */
    sealed interface BackupProgress {}

    /** How far a restore job has come. */
    sealed interface RestoreProgress {}

    /**
     * The job goes on.
     *
     * @param arn of what the job creates, once that exists
     * @param message what it waits for
     * @param commands applied together with the job's row
     */
    record Running(@Nullable String arn, @Nullable String message, List<Command> commands)
            implements BackupProgress, RestoreProgress {
        static Running creating(@Nullable String arn) {
            return new Running(arn, null, List.of());
        }
    }

    /** The job has created or filled a resource. */
    record Restored(String arn) implements RestoreProgress {}

    /**
     * The job has stored a backup.
     *
     * @param references what the recovery point keeps from being deleted
     */
    record BackedUp(String arn, String snapshotId, long sizeBytes, List<String> references) implements BackupProgress {}

    /** AWS Backup's name for the type. */
    String type();

    /** Whether an ARN names a resource of this type. */
    boolean handles(Arn arn);

    Stream<ProtectableResource> resources(State state, AccountRegion region);

    @Nullable ProtectableResource find(State state, AccountRegion region, String arn);

    /** Why no job can start now; null if one can. */
    default @Nullable String obstacle(Scope scope) {
        return null;
    }

    CompletableFuture<BackupProgress> backUp(Scope scope, BackupJobRow job, Supplier<Identity> role);

    /** Removes what a backup job no longer needs; the commands are applied after its last write. */
    CompletableFuture<List<Command>> endBackup(Scope scope, BackupJob job, boolean succeeded);

    /**
     * Validates the metadata of a restore job.
     *
     * @param metadata with keys in lower case
     */
    void validateRestore(State state, Map<String, String> metadata);

    /** Replaces those of the source's values in a restore's metadata that are no longer valid. */
    default Map<String, String> withFallbacks(
            State state, String region, RecoveryPointRow point, Map<String, String> metadata) {
        return metadata;
    }

    CompletableFuture<RestoreProgress> restore(
            Scope scope, RestoreJobRow job, RecoveryPointRow point, Supplier<Identity> role);

    /** The commands that remove what a restore job no longer needs. */
    default List<Command> endRestore(Scope scope, String jobId) {
        return List.of();
    }

    /** Deletes a recovery point's data; the commands are applied after the deletion of its row. */
    CompletableFuture<List<Command>> delete(Scope scope, RecoveryPointRow point);

    /** An error that fails a job, or rejects a request. */
    static RuntimeException failure(String message) {
        return AwsErrors.of("InvalidParameterValueException", message);
    }
}
