package io.gantry.simulator.server;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.cloudformation.core.Status;
import io.gantry.control.services.engines.core.RowIds;
import io.gantry.control.services.rds.RdsModule;
import io.gantry.control.services.rds.core.Database;
import io.gantry.control.services.rds.core.RdsState;
import java.util.Comparator;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.rds.model.CreateDbInstanceRequest;
import software.amazon.awssdk.services.rds.model.CreateDbSnapshotRequest;
import software.amazon.awssdk.services.rds.model.DBInstance;
import software.amazon.awssdk.services.rds.model.DBInstanceStatusInfo;
import software.amazon.awssdk.services.rds.model.DBSnapshot;
import software.amazon.awssdk.services.rds.model.DeleteDbInstanceRequest;
import software.amazon.awssdk.services.rds.model.DescribeDbInstancesRequest;
import software.amazon.awssdk.services.rds.model.DescribeDbInstancesResponse;
import software.amazon.awssdk.services.rds.model.DescribeDbSnapshotsRequest;
import software.amazon.awssdk.services.rds.model.DescribeDbSnapshotsResponse;
import software.amazon.awssdk.services.rds.model.ModifyDbInstanceRequest;
import software.amazon.awssdk.services.rds.model.RebootDbInstanceRequest;
import software.amazon.awssdk.services.rds.model.RestoreDbInstanceFromDbSnapshotRequest;

/** A PostgreSQL instance of RDS. One that takes its place gets a new name. */
final class UserDatabase implements UserServer {
    private final Api api;
    private final String prefix;
    private final boolean multiAz;
    private int generation = 1;
    private int snapshots;

    UserDatabase(Api api, String prefix, boolean multiAz) {
        this.api = api;
        this.prefix = prefix;
        this.multiAz = multiAz;
    }

    @Override
    public String name() {
        return prefix + '-' + generation;
    }

    @Override
    public @Nullable String serverId(State state) {
        Resource<Database> row = RdsState.DATABASES.find(state, RowIds.of(RdsState.INSTANCE_TYPE, name()));
        return row == null ? null : row.model().serverId();
    }

    private Optional<DBInstance> describe() {
        return api
                .call(RdsModule.class, DescribeDbInstancesRequest.builder().build(), DescribeDbInstancesResponse.class)
                .dbInstances()
                .stream()
                .filter(each -> each.dbInstanceIdentifier().equals(name()))
                .findFirst();
    }

    @Override
    public void ensureExists() {
        if (describe().isPresent()) {
            return;
        }
        api.change(
                RdsModule.class,
                CreateDbInstanceRequest.builder()
                        .dbInstanceIdentifier(name())
                        .engine("postgres")
                        .dbInstanceClass("db.t4g.micro")
                        .allocatedStorage(20)
                        .masterUsername("app")
                        .masterUserPassword("simulated")
                        .publiclyAccessible(false)
                        .multiAZ(multiAz)
                        .build());
    }

    @Override
    public Status status() {
        return describe()
                .map(instance -> new Status(
                        instance.dbInstanceStatus().equals("available"),
                        instance.statusInfos().stream()
                                .filter(info -> info.statusType().equals("gantry"))
                                .map(DBInstanceStatusInfo::message)
                                .collect(Collectors.joining(" "))))
                .orElse(new Status(false, ""));
    }

    @Override
    public void change(SplittableRandom random) {
        switch (random.nextInt(6)) {
            case 0 -> reboot(false);
            case 1, 2 -> reboot(true);
            case 3 ->
                api.change(
                        RdsModule.class,
                        ModifyDbInstanceRequest.builder()
                                .dbInstanceIdentifier(name())
                                .multiAZ(random.nextBoolean())
                                .applyImmediately(true)
                                .build());
            default ->
                api.change(
                        RdsModule.class,
                        CreateDbSnapshotRequest.builder()
                                .dbInstanceIdentifier(name())
                                .dbSnapshotIdentifier(prefix + "-snapshot-" + ++snapshots)
                                .build());
        }
    }

    void reboot(boolean failsOver) {
        api.change(
                RdsModule.class,
                RebootDbInstanceRequest.builder()
                        .dbInstanceIdentifier(name())
                        .forceFailover(failsOver)
                        .build());
    }

    /** The latest complete snapshot of this instance, or of one that it has replaced. */
    Optional<String> latestSnapshot() {
        return api
                .call(RdsModule.class, DescribeDbSnapshotsRequest.builder().build(), DescribeDbSnapshotsResponse.class)
                .dbSnapshots()
                .stream()
                .filter(each -> each.dbInstanceIdentifier().startsWith(prefix)
                        && each.status().equals("available"))
                .max(Comparator.comparing(DBSnapshot::snapshotCreateTime))
                .map(DBSnapshot::dbSnapshotIdentifier);
    }

    /** Deletes the instance, and restores a snapshot in its place; without one, the next instance is empty. */
    void replace(@Nullable String snapshot) {
        if (snapshot != null) {
            api.change(
                    RdsModule.class,
                    RestoreDbInstanceFromDbSnapshotRequest.builder()
                            .dbInstanceIdentifier(prefix + '-' + (generation + 1))
                            .dbSnapshotIdentifier(snapshot)
                            .publiclyAccessible(false)
                            .multiAZ(multiAz)
                            .build());
        }
        String old = name();
        generation++;
        api.change(
                RdsModule.class,
                DeleteDbInstanceRequest.builder()
                        .dbInstanceIdentifier(old)
                        .skipFinalSnapshot(true)
                        .build());
    }
}
