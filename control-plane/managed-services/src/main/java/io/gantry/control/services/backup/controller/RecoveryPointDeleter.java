package io.gantry.control.services.backup.controller;

import static io.gantry.control.services.backup.core.AwsBackupState.RECOVERY_POINTS;
import static io.gantry.control.services.backup.core.AwsBackupState.VAULTS;

import io.gantry.control.aws.RegionLoop.Scope;
import io.gantry.control.kernel.resource.Reference;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands.PutResource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.backup.core.AwsBackupState;
import io.gantry.control.services.backup.core.RecoveryPointRow;
import io.gantry.control.services.backup.resource.ResourceDrivers;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import software.amazon.awssdk.services.backup.model.RecoveryPointStatus;

/** Deletes the recovery points that have expired or were deleted, once no restore job uses them. */
record RecoveryPointDeleter(Scope scope, ResourceDrivers drivers, Instant now) {
    private static final int MAX_PER_STEP = 100;

    List<CompletableFuture<?>> run() {
        return AwsBackupState.DUE_DELETIONS
                .due(scope.state(), now.toEpochMilli())
                .filter(row -> Reference.sourcesOf(scope.state(), RECOVERY_POINTS.reference(row.id()))
                        .findAny()
                        .isEmpty())
                .limit(MAX_PER_STEP)
                .<CompletableFuture<?>>map(this::delete)
                .toList();
    }

    /** The first commit releases the data, and loses against an extension of the retention. */
    private CompletableFuture<?> delete(Resource<RecoveryPointRow> row) {
        RecoveryPointRow point = row.model();
        List<String> vault = List.of(VAULTS.reference(point.point().backupVaultName()));
        if (!point.isDeleting() || !row.references().equals(vault)) {
            return scope.commands()
                    .submit(new PutResource(row.withModel(point.with(next -> next.status(RecoveryPointStatus.DELETING)))
                            .withReferences(vault)));
        }
        return drivers.ofType(point.point().resourceType())
                .delete(scope, point)
                .thenCompose(further -> scope.commands()
                        .submit(Command.Atomic.of(
                                Stream.concat(Stream.of(RECOVERY_POINTS.deletion(row.id())), further.stream())
                                        .toList())));
    }
}
