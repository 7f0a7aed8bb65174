package io.gantry.control.services.backup.controller;

import static io.gantry.control.services.backup.core.AwsBackupState.RECOVERY_POINTS;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gantry.common.check.Check;
import io.gantry.control.aws.RegionLoop.Scope;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.backup.core.AwsBackupState;
import io.gantry.control.services.backup.core.RecoveryPointRow;
import io.gantry.control.services.backup.core.RestoreJobRow;
import io.gantry.control.services.backup.resource.ResourceDriver.RestoreProgress;
import io.gantry.control.services.backup.resource.ResourceDriver.Restored;
import io.gantry.control.services.backup.resource.ResourceDriver.Running;
import io.gantry.control.services.backup.resource.ResourceDrivers;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.backup.model.RestoreJobStatus;
import software.amazon.awssdk.services.backup.model.RestoreJobsListMember;

/** Takes each unfinished restore job one step further. */
record RestoreJobRunner(Scope scope, ResourceDrivers drivers, Instant now) {
    /** A restore job cannot be stopped, and keeps its recovery point from being deleted. */
    private static final Duration MAX_DURATION = Duration.ofDays(7);

    List<CompletableFuture<?>> run() {
        return AwsBackupState.UNFINISHED_RESTORES
                .all(scope.state())
                .<CompletableFuture<?>>map(
                        row -> Steps.attempt(() -> advance(row), isOverdue(row), message -> end(row, message)))
                .toList();
    }

    private boolean isOverdue(Resource<RestoreJobRow> row) {
        return now.isAfter(row.model().job().creationDate().plus(MAX_DURATION));
    }

    private CompletableFuture<Void> advance(Resource<RestoreJobRow> row) {
        RestoreJobsListMember job = row.model().job();
        if (job.status() == RestoreJobStatus.PENDING) {
            return change(row.withModel(row.model().with(next -> next.status(RestoreJobStatus.RUNNING))), List.of());
        }
        RecoveryPointRow point = Check.present(RECOVERY_POINTS.find(scope.state(), job.recoveryPointArn()), row.id())
                .model();
        return drivers.ofType(job.resourceType())
                .restore(
                        scope,
                        row.model(),
                        point,
                        Steps.role(
                                scope,
                                job.iamRoleArn(),
                                job.backupVaultArn(),
                                row.model().configuredBy()))
                .thenCompose(progress -> store(row, progress));
    }

    private CompletableFuture<Void> store(Resource<RestoreJobRow> row, RestoreProgress progress) {
        return switch (progress) {
            case Restored restored ->
                end(row.withModel(row.model().with(next -> next.createdResourceArn(restored.arn()))), null);
            case Running running
            when isOverdue(row) ->
                end(row, ("The job did not finish within 7 days. " + Objects.toString(running.message(), "")).strip());
            case Running running -> {
                RestoreJobRow next = row.model()
                        .with(job -> job.createdResourceArn(running.arn()).statusMessage(running.message()));
                yield next.equals(row.model()) && running.commands().isEmpty()
                        ? completedFuture(null)
                        : Steps.commit(scope, row.withModel(next), running.commands(), () -> {});
            }
        };
    }

    private CompletableFuture<Void> end(Resource<RestoreJobRow> row, @Nullable String error) {
        return change(
                RestoreJobRow.finished(row, error, now),
                drivers.ofType(row.model().job().resourceType()).endRestore(scope, row.id()));
    }

    private CompletableFuture<Void> change(Resource<RestoreJobRow> next, List<Command> further) {
        return Steps.commit(
                scope,
                next,
                further,
                () -> new JobEvents(scope.node(), scope.region())
                        .changed(next.model().job()));
    }
}
