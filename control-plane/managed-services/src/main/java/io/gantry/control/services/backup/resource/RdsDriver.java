package io.gantry.control.services.backup.resource;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gantry.common.model.Arn;
import io.gantry.common.wire.Identity;
import io.gantry.control.aws.RegionLoop.Scope;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.SdkTags;
import io.gantry.control.aws.api.SdkModels;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.backup.core.BackupJobRow;
import io.gantry.control.services.backup.core.ProtectableResource;
import io.gantry.control.services.backup.core.RecoveryPointRow;
import io.gantry.control.services.backup.core.RestoreJobRow;
import io.gantry.control.services.engines.core.RowIds;
import io.gantry.control.services.engines.core.ServerView;
import io.gantry.control.services.rds.core.Backups;
import io.gantry.control.services.rds.core.DatabaseServers;
import io.gantry.control.services.rds.core.DbSnapshot;
import io.gantry.control.services.rds.core.RdsState;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.backup.model.BackupJob;
import software.amazon.awssdk.services.rds.model.CreateDbSnapshotRequest;
import software.amazon.awssdk.services.rds.model.CreateDbSnapshotResponse;
import software.amazon.awssdk.services.rds.model.RestoreDbInstanceFromDbSnapshotRequest;
import software.amazon.awssdk.services.rds.model.RestoreDbInstanceFromDbSnapshotResponse;
import software.amazon.awssdk.services.rds.model.Tag;
import tools.jackson.databind.json.JsonMapper;

/** Backs up a DB instance as a DB snapshot, and restores it as a new instance, through the API of RDS. */
final class RdsDriver implements ResourceDriver {
    private static final List<String> TEXTS =
            List.of("DBInstanceIdentifier", "DBInstanceClass", "DBSubnetGroupName", "DBParameterGroupName");
    private static final List<String> FLAGS = List.of("MultiAZ", "PubliclyAccessible", "DeletionProtection");

    @Override
    public String type() {
        return "RDS";
    }

    @Override
    public boolean handles(Arn arn) {
        return arn.service().equals("rds") && arn.resource().startsWith("db:");
    }

    @Override
    public Stream<ProtectableResource> resources(State state, AccountRegion region) {
        return RdsState.DATABASES
                .list(state, RdsState.INSTANCE_TYPE + ':')
                .filter(row -> row.model().data() != null)
                .map(row -> {
                    var settings = row.model().settings();
                    var metadata = new TreeMap<>(Map.of(
                            "Port",
                            settings.port().toString(),
                            "VpcSecurityGroupIds",
                            JsonMapper.shared().writeValueAsString(settings.vpcSecurityGroupIds())));
                    Stream.concat(TEXTS.stream(), FLAGS.stream())
                            .forEach(
                                    name -> metadata.put(name, String.valueOf(RequestMembers.valueOf(settings, name))));
                    return new ProtectableResource(arn(region, row), row.tags(), metadata);
                });
    }

    private static String arn(AccountRegion region, Resource<?> row) {
        return new Arn("rds", region.region(), region.account(), row.id().substring("rds:".length())).toString();
    }

    @Override
    public @Nullable ProtectableResource find(State state, AccountRegion region, String arn) {
        return resources(state, region)
                .filter(each -> each.arn().equals(arn))
                .findAny()
                .orElse(null);
    }

    private static String snapshotName(BackupJob job) {
        return "awsbackup:job-" + job.backupJobId();
    }

    private static @Nullable Resource<DbSnapshot> snapshot(Scope scope, String name) {
        return RdsState.SNAPSHOTS.find(scope.state(), RowIds.of(RdsState.SNAPSHOT_TYPE, name));
    }

    @Override
    public CompletableFuture<BackupProgress> backUp(Scope scope, BackupJobRow row, Supplier<Identity> role) {
        BackupJob job = row.job();
        Resource<DbSnapshot> snapshot = snapshot(scope, snapshotName(job));
        if (snapshot == null) {
            if (job.recoveryPointArn() != null) {
                throw ResourceDriver.failure("The snapshot was deleted before it was completed.");
            }
            var request = CreateDbSnapshotRequest.builder()
                    .dbInstanceIdentifier(job.resourceArn())
                    .dbSnapshotIdentifier(snapshotName(job))
                    .tags(SdkTags.of(row.recoveryPointTags(), Tag::builder))
                    .build();
            return scope.node()
                    .calls()
                    .call(role.get(), request, CreateDbSnapshotResponse.class, job.backupJobId())
                    .thenApply(created -> Running.creating(created.dbSnapshot().dbSnapshotArn()));
        }
        String arn = arn(scope.region(), snapshot);
        return completedFuture(
                switch (Backups.SNAPSHOTS.status(scope.state(), snapshot)) {
                    case "creating" -> Running.creating(arn);
                    case ServerView.AVAILABLE ->
                        new BackedUp(
                                arn,
                                RowIds.name(snapshot),
                                allocatedBytes(snapshot),
                                List.of(RdsState.SNAPSHOTS.reference(snapshot.id())));
                    default -> throw ResourceDriver.failure("The snapshot failed.");
                });
    }

    private static long allocatedBytes(Resource<DbSnapshot> snapshot) {
        return snapshot.model().source().settings().allocatedStorage().longValue() << 30;
    }

    @Override
    public CompletableFuture<List<Command>> endBackup(Scope scope, BackupJob job, boolean succeeded) {
        return succeeded ? completedFuture(List.of()) : deletion(scope, snapshotName(job));
    }

    @Override
    public void validateRestore(State state, Map<String, String> metadata) {
        if (!metadata.getOrDefault("port", "0").matches("[0-9]{1,5}")) {
            throw ResourceDriver.failure("The metadata 'Port' must be a whole number.");
        }
        for (String flag : FLAGS) {
            if (!metadata.getOrDefault(flag.toLowerCase(Locale.ROOT), "false").matches("(?i)true|false")) {
                throw ResourceDriver.failure("The metadata '%s' must be true or false.".formatted(flag));
            }
        }
    }

    @Override
    public CompletableFuture<RestoreProgress> restore(
            Scope scope, RestoreJobRow row, RecoveryPointRow point, Supplier<Identity> role) {
        String created = row.job().createdResourceArn();
        if (created != null) {
            var instance = RdsState.DATABASES.find(
                    scope.state(), RowIds.of(RdsState.INSTANCE_TYPE, created.substring(created.lastIndexOf(':') + 1)));
            if (instance == null) {
                throw ResourceDriver.failure("The instance was deleted before it was restored.");
            }
            ServerView server = DatabaseServers.of(scope.state(), instance);
            if (server.status().equals("failed")) {
                throw ResourceDriver.failure(
                        String.valueOf(server.server().status().message()));
            }
            return completedFuture(
                    server.isApplied()
                            ? new Restored(created)
                            : new Running(created, server.server().status().message(), List.of()));
        }
        var members = new HashMap<String, Object>(
                Map.of("DBSnapshotIdentifier", point.snapshotId(), "Tags", row.resourceTags()));
        row.metadata().forEach((name, value) -> {
            if (TEXTS.stream().anyMatch(name::equalsIgnoreCase)) {
                members.put(name, value);
            } else if (FLAGS.stream().anyMatch(name::equalsIgnoreCase)) {
                members.put(name, Boolean.valueOf(value));
            } else if (name.equals("port")) {
                members.put(name, Integer.valueOf(value));
            } else if (name.equals("vpcsecuritygroupids")) {
                members.put(
                        name,
                        Stream.of(value.split("[^\\w-]+", -1))
                                .filter(id -> !id.isEmpty())
                                .toList());
            }
        });
        return scope.node()
                .calls()
                .call(
                        role.get(),
                        SdkModels.of(RestoreDbInstanceFromDbSnapshotRequest.class, members),
                        RestoreDbInstanceFromDbSnapshotResponse.class,
                        row.job().restoreJobId())
                .thenApply(restored -> Running.creating(restored.dbInstance().dbInstanceArn()));
    }

    @Override
    public CompletableFuture<List<Command>> delete(Scope scope, RecoveryPointRow point) {
        return deletion(scope, point.snapshotId());
    }

    private static CompletableFuture<List<Command>> deletion(Scope scope, String name) {
        Resource<DbSnapshot> row = snapshot(scope, name);
        return completedFuture(row == null ? List.of() : List.of(Backups.SNAPSHOTS.deletion(scope.state(), row)));
    }
}
