package io.gantry.control.services.backup.resource;

import static io.gantry.control.services.dynamodb.core.DynamoDbState.BACKUPS;
import static io.gantry.control.services.dynamodb.core.DynamoDbState.TABLES;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gantry.common.check.Check;
import io.gantry.common.model.Arn;
import io.gantry.common.time.Clock;
import io.gantry.common.wire.Identity;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.RegionLoop.Scope;
import io.gantry.control.aws.SdkTags;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.backup.core.AwsBackupState;
import io.gantry.control.services.backup.core.BackupJobRow;
import io.gantry.control.services.backup.core.ProtectableResource;
import io.gantry.control.services.backup.core.RecoveryPointRow;
import io.gantry.control.services.backup.core.RestoreJobRow;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.backup.model.BackupJob;
import software.amazon.awssdk.services.dynamodb.model.Tag;

/**
 * Backs up a table by a scan into the object store, and restores it as a new table. A new leader begins a copy again.
 */
final class DynamoDbDriver implements ResourceDriver {
    private static final String TARGET = "targettablename";
    private static final long MAX_UNOBSERVED_MILLIS = 10_000;

    /** A copy ends by itself once this node no longer asks about it. */
    private record Copy(CompletableFuture<Void> done, AtomicLong askedAtMillis) {}

    private final Authorizer authorizer;
    private final Map<String, Copy> copies = new ConcurrentHashMap<>();

    DynamoDbDriver(Authorizer authorizer) {
        this.authorizer = authorizer;
    }

    @Override
    public String type() {
        return "DynamoDB";
    }

    @Override
    public boolean handles(Arn arn) {
        return arn.service().equals("dynamodb") && arn.resource().startsWith("table/");
    }

    @Override
    public Stream<ProtectableResource> resources(State state, AccountRegion region) {
        return TABLES.list(state, "")
                .map(row -> new ProtectableResource(
                        row.model().own().tableArn(), row.tags(), Map.of("originalTableName", row.id())));
    }

    @Override
    public @Nullable ProtectableResource find(State state, AccountRegion region, String arn) {
        return resources(state, region)
                .filter(each -> each.arn().equals(arn))
                .findAny()
                .orElse(null);
    }

    @Override
    public CompletableFuture<BackupProgress> backUp(Scope scope, BackupJobRow row, Supplier<Identity> role) {
        BackupJob job = row.job();
        String id = job.backupJobId();
        String arn = new Arn(
                        "backup",
                        scope.region().region(),
                        scope.region().account(),
                        "recovery-point:" + AwsBackupState.derivedId(id))
                .toString();
        var stored = BACKUPS.find(scope.state(), id);
        if (stored != null) {
            return completedFuture(
                    new BackedUp(arn, id, stored.model().items().size(), List.of(BACKUPS.reference(id))));
        }
        ProtectableResource table = find(scope.state(), scope.region(), job.resourceArn());
        authorizer.requireWithoutWaiting(
                role.get(),
                Permission.of("dynamodb:StartAwsBackupJob", job.resourceArn())
                        .withResourceTags(table == null ? Map.of() : table.tags()));
        return copy(scope, id, copier -> copier.backUp(job.resourceArn(), id)).thenApply(_ -> Running.creating(arn));
    }

    /** Starts a job's copy unless it runs, and tells whether it is complete. */
    private CompletableFuture<Boolean> copy(Scope scope, String job, Consumer<TableCopier> work) {
        Clock clock = scope.node().clock();
        Copy copy = copies.computeIfAbsent(job, _ -> {
            var asked = new AtomicLong(clock.nowMillis());
            return new Copy(
                    CompletableFuture.runAsync(
                            () -> work.accept(new TableCopier(
                                    scope, () -> clock.nowMillis() - asked.get() < MAX_UNOBSERVED_MILLIS)),
                            scope.node().storage().executor()),
                    asked);
        });
        copy.askedAtMillis().set(clock.nowMillis());
        if (!copy.done().isDone()) {
            return completedFuture(false);
        }
        if (copy.done().isCompletedExceptionally()) {
            copies.remove(job);
        }
        return copy.done().thenApply(_ -> true);
    }

    private void end(String job) {
        Copy copy = copies.remove(job);
        if (copy != null) {
            copy.askedAtMillis().set(0);
        }
    }

    @Override
    public CompletableFuture<List<Command>> endBackup(Scope scope, BackupJob job, boolean succeeded) {
        end(job.backupJobId());
        return completedFuture(
                succeeded || BACKUPS.find(scope.state(), job.backupJobId()) == null
                        ? List.of()
                        : List.of(BACKUPS.deletion(job.backupJobId())));
    }

    @Override
    public void validateRestore(State state, Map<String, String> metadata) {
        if (!metadata.getOrDefault(TARGET, "").matches("[\\w.-]{3,255}")) {
            throw ResourceDriver.failure("The metadata 'targetTableName' must name a new table.");
        }
    }

    @Override
    public CompletableFuture<RestoreProgress> restore(
            Scope scope, RestoreJobRow row, RecoveryPointRow point, Supplier<Identity> role) {
        var backup = Check.present(BACKUPS.find(scope.state(), point.snapshotId()), point.snapshotId())
                .model();
        String name = Check.present(row.metadata().get(TARGET), TARGET);
        String arn = new Arn("dynamodb", scope.region().region(), scope.region().account(), "table/" + name).toString();
        String id = row.job().restoreJobId();
        if (row.job().createdResourceArn() != null) {
            return copy(scope, id, copier -> copier.restore(name, backup.items()))
                    .thenApply(done -> done ? new Restored(arn) : Running.creating(arn));
        }
        authorizer.requireWithoutWaiting(role.get(), Permission.of("dynamodb:RestoreTableFromAwsBackup", arn));
        return scope.node()
                .calls()
                .call(
                        TableCopier.identity(scope),
                        backup.table()
                                .copy(it -> it.tableName(name).tags(SdkTags.of(row.resourceTags(), Tag::builder))),
                        SdkPojo.class,
                        id)
                .thenApply(_ -> Running.creating(arn));
    }

    @Override
    public List<Command> endRestore(Scope scope, String jobId) {
        end(jobId);
        return List.of();
    }

    @Override
    public CompletableFuture<List<Command>> delete(Scope scope, RecoveryPointRow point) {
        return completedFuture(List.of(BACKUPS.deletion(point.snapshotId())));
    }
}
