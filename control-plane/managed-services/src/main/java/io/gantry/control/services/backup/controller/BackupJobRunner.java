package io.gantry.control.services.backup.controller;

import static io.gantry.control.services.backup.core.AwsBackupState.VAULTS;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gantry.control.aws.RegionLoop.Scope;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands.PutResource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.backup.core.AwsBackupState;
import io.gantry.control.services.backup.core.BackupJobRow;
import io.gantry.control.services.backup.core.ProtectableResource;
import io.gantry.control.services.backup.resource.ResourceDriver;
import io.gantry.control.services.backup.resource.ResourceDriver.BackedUp;
import io.gantry.control.services.backup.resource.ResourceDriver.BackupProgress;
import io.gantry.control.services.backup.resource.ResourceDriver.Running;
import io.gantry.control.services.backup.resource.ResourceDrivers;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import software.amazon.awssdk.services.backup.model.BackupJob;
import software.amazon.awssdk.services.backup.model.BackupJobState;

/** Takes each unfinished backup job one step further. A resource has one running job at a time. */
record BackupJobRunner(Scope scope, ResourceDrivers drivers, Instant now) {
    private static final int MAX_STARTS_PER_STEP = 50;

    List<CompletableFuture<?>> run() {
        Map<Boolean, List<Resource<BackupJobRow>>> byWaiting = AwsBackupState.UNFINISHED_BACKUPS
                .all(scope.state())
                .collect(Collectors.partitioningBy(row -> row.model().job().state() == BackupJobState.CREATED));
        var steps = new ArrayList<CompletableFuture<?>>();
        var busy = new HashSet<String>();
        for (Resource<BackupJobRow> row : byWaiting.getOrDefault(false, List.of())) {
            busy.add(row.model().job().resourceArn());
            steps.add(attempt(row, () -> advance(row)));
        }
        int starts = 0;
        for (Resource<BackupJobRow> row : byWaiting.getOrDefault(true, List.of())) {
            BackupJob job = row.model().job();
            String obstacle = busy.contains(job.resourceArn())
                    ? "Another backup of the resource is running."
                    : job.resourceType() == null ? null : driver(row).obstacle(scope);
            if (now.isAfter(job.startBy())) {
                steps.add(end(
                        row,
                        BackupJobState.EXPIRED,
                        ("The job did not start within its start window. " + Objects.toString(obstacle, "")).strip()));
            } else if (obstacle != null) {
                steps.add(update(row, row.model().with(next -> next.statusMessage(obstacle)), List.of()));
            } else if (starts++ < MAX_STARTS_PER_STEP) {
                busy.add(job.resourceArn());
                steps.add(attempt(row, () -> start(row)));
            }
        }
        return steps;
    }

    private CompletableFuture<Void> attempt(Resource<BackupJobRow> row, Supplier<CompletableFuture<Void>> step) {
        boolean overdue =
                row.model().job().initiationDate() != null && row.model().isPastCompletionWindow(now);
        return Steps.attempt(step, overdue, message -> end(row, BackupJobState.FAILED, message));
    }

    /** Apply rejects the reference, and so fails the job, if the vault has been deleted. */
    private CompletableFuture<Void> start(Resource<BackupJobRow> row) {
        BackupJob job = row.model().job();
        ProtectableResource resource = drivers.get(scope.state(), scope.region(), job.resourceArn());
        Resource<BackupJobRow> running = row.withModel(
                        row.model().running(resource, now).with(next -> next.statusMessage(null)))
                .withReferences(List.of(VAULTS.reference(job.backupVaultName())));
        return change(running, List.of());
    }

    private CompletableFuture<Void> advance(Resource<BackupJobRow> row) {
        BackupJob job = row.model().job();
        if (job.state() == BackupJobState.ABORTING) {
            return end(row, BackupJobState.ABORTED, "The job was stopped.");
        }
        return driver(row)
                .backUp(
                        scope,
                        row.model(),
                        Steps.role(
                                scope,
                                job.iamRoleArn(),
                                job.backupVaultArn(),
                                row.model().configuredBy()))
                .thenCompose(progress -> store(row, progress));
    }

    private CompletableFuture<Void> store(Resource<BackupJobRow> row, BackupProgress progress) {
        return switch (progress) {
            case BackedUp backup -> complete(row, backup);
            // A job that has only just created something ends at the next step, which sees it.
            case Running running
            when row.model().isPastCompletionWindow(now) && row.model().job().recoveryPointArn() != null ->
                end(
                        row,
                        BackupJobState.EXPIRED,
                        ("The job did not finish within its completion window. "
                                        + Objects.toString(running.message(), ""))
                                .strip());
            case Running running ->
                update(
                        row,
                        row.model()
                                .with(next ->
                                        next.recoveryPointArn(running.arn()).statusMessage(running.message())),
                        running.commands());
        };
    }

    private CompletableFuture<Void> complete(Resource<BackupJobRow> row, BackedUp backup) {
        BackupJobRow done = row.model()
                .with(next -> next.recoveryPointArn(backup.arn())
                        .backupSizeInBytes(backup.sizeBytes())
                        .percentDone("100.0"));
        Command point = new PutResource(done.recoveryPoint(backup.snapshotId(), backup.references(), now));
        return driver(row)
                .endBackup(scope, done.job(), true)
                .thenCompose(cleanup -> change(
                        BackupJobRow.finished(row.withModel(done), BackupJobState.COMPLETED, null, now),
                        Stream.concat(Stream.of(point), cleanup.stream()).toList()));
    }

    private CompletableFuture<Void> end(Resource<BackupJobRow> row, BackupJobState state, String message) {
        BackupJob job = row.model().job();
        CompletableFuture<List<Command>> cleanup = job.initiationDate() == null
                ? completedFuture(List.of())
                : driver(row).endBackup(scope, job, false);
        return cleanup.thenCompose(commands -> change(BackupJobRow.finished(row, state, message, now), commands));
    }

    private CompletableFuture<Void> update(Resource<BackupJobRow> row, BackupJobRow next, List<Command> further) {
        return next.equals(row.model()) && further.isEmpty()
                ? completedFuture(null)
                : Steps.commit(scope, row.withModel(next), further, () -> {});
    }

    private CompletableFuture<Void> change(Resource<BackupJobRow> next, List<Command> further) {
        return Steps.commit(
                scope,
                next,
                further,
                () -> new JobEvents(scope.node(), scope.region())
                        .changed(next.model().job()));
    }

    private ResourceDriver driver(Resource<BackupJobRow> row) {
        return drivers.ofType(row.model().job().resourceType());
    }
}
