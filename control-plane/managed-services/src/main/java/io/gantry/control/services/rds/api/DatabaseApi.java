package io.gantry.control.services.rds.api;

import static io.gantry.control.services.engines.api.RowKind.COMBINATION;

import io.gantry.common.check.Check;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.services.ec2.core.Zones;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.engines.api.RowKind;
import io.gantry.control.services.engines.api.ServerRequests;
import io.gantry.control.services.engines.core.Engine;
import io.gantry.control.services.engines.core.Intent;
import io.gantry.control.services.engines.core.Passwords;
import io.gantry.control.services.engines.core.Roles;
import io.gantry.control.services.engines.core.RowIds;
import io.gantry.control.services.engines.core.ServerView;
import io.gantry.control.services.rds.core.Backups;
import io.gantry.control.services.rds.core.ClusterMembers;
import io.gantry.control.services.rds.core.Database;
import io.gantry.control.services.rds.core.DatabaseServers;
import io.gantry.control.services.rds.core.DbSnapshot;
import io.gantry.control.services.rds.core.PendingChanges;
import io.gantry.control.services.rds.core.RdsEngine;
import io.gantry.control.services.rds.core.RdsState;
import io.gantry.control.services.rds.core.Standbys;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.rds.model.CreateDbInstanceRequest;
import software.amazon.awssdk.services.rds.model.DBCluster;
import software.amazon.awssdk.services.rds.model.FailoverDbClusterRequest;
import software.amazon.awssdk.services.rds.model.RebootDbInstanceRequest;

/** Serves the operations on DB instances, or those on DB clusters. */
record DatabaseApi(
        RowKind<Database> kind,
        RowKind<DbSnapshot> snapshots,
        @Nullable String dnsDomain) {
    private static final int MAX_NAME_LENGTH = 63;

    private boolean isCluster() {
        return kind.equals(RdsResources.CLUSTERS);
    }

    private SdkPojo respond(RequestContext context, SdkPojo request, Resource<Database> row) {
        return kind.respond(request, view(context, row));
    }

    SdkPojo describe(RequestContext context, SdkPojo request) {
        Map<String, Function<Resource<Database>, @Nullable String>> filters = new HashMap<>();
        filters.put("engine", row -> row.model().settings().engine());
        filters.put("db-cluster-id", row -> row.model().settings().dbClusterIdentifier());
        filters.put(isCluster() ? "db-cluster-id" : "db-instance-id", RowIds::name);
        filters.put(
                isCluster() ? "db-cluster-resource-id" : "dbi-resource-id",
                row -> row.model().resourceId());
        return kind.describe(context, request, RdsResources.filter(request, filters), row -> view(context, row));
    }

    private static SdkPojo view(RequestContext context, Resource<Database> row) {
        return DatabaseViews.of(context.scope(), row, context.node().clock().nowMillis());
    }

    SdkPojo create(RequestContext context, SdkPojo request) {
        return respond(context, request, kind.create(context, request, commands -> {
            var defaults = DatabaseSettings.defaults(request, RequestMembers.text(request, "Engine"));
            if (isCluster() || RdsResources.CLUSTERS.nameIn(request).isEmpty()) {
                return created(
                        context,
                        request,
                        DatabaseSettings.merge(defaults, request).build(),
                        newData(context, "", null),
                        commands);
            }
            Resource<Database> cluster = RdsResources.CLUSTERS.resource().get(context, request);
            requireRunning(RdsResources.CLUSTERS, cluster);
            ClusterMembers members = ClusterMembers.of(context.state(), cluster);
            if (!members.all().isEmpty()) {
                validateReader(context, cluster, members);
            }
            // Fails if the deletion of the cluster has begun meanwhile.
            commands.add(new ResourceCommands.PutResource(cluster));
            var shared = cluster.model().settings();
            CreateDbInstanceRequest memberDefaults = defaults.toBuilder()
                    .engine(shared.engine())
                    .dbClusterIdentifier(RowIds.name(cluster))
                    .build();
            var row = created(
                    context,
                    request,
                    DatabaseSettings.merge(memberDefaults, request)
                            .engineVersion(shared.engineVersion())
                            .build(),
                    null,
                    commands);
            Resource<Database> other = members.latest();
            COMBINATION.unless(
                    other == null
                            || (other.model()
                                            .settings()
                                            .publiclyAccessible()
                                            .equals(row.model().settings().publiclyAccessible())
                                    && DatabaseServers.parameters(context.state(), other.model())
                                            .equals(DatabaseServers.parameters(context.state(), row.model()))),
                    "Both instances of a cluster must have the same parameters and the same PubliclyAccessible.");
            return other == null
                    ? row
                    : row.withModel(new Database(
                            row.model().resourceId(),
                            row.model().settings(),
                            null,
                            null,
                            other.model().intent().to(Intent.Goal.RUNNING, Intent.CREATE.activity()),
                            null,
                            members.joining(context.state(), cluster),
                            null));
        }));
    }

    private static void validateReader(RequestContext context, Resource<Database> cluster, ClusterMembers members) {
        requireReplication(context, cluster.model().engine());
        COMBINATION.unless(
                members.all().size() == 1,
                "Gantry runs an Aurora cluster with at most two instances, a writer and a reader.");
        COMBINATION.unless(
                Standbys.canServeReads(DatabaseServers.of(context.state(), cluster)),
                "The cluster's instance was started by an earlier release of Gantry. Reboot it first.");
        ServerRequests.requireWorkers(context, 2, false);
        requireEncryption(context, cluster.model(), 2);
    }

    private static void requireEncryption(RequestContext context, Database database, int copies) {
        ServerRequests.requireEncryption(
                context,
                database.serverId(),
                database.data() != null && database.settings().storageEncrypted(),
                copies);
    }

    private static void requireReplication(RequestContext context, RdsEngine engine) {
        COMBINATION.unless(
                engine.program() == Engine.POSTGRES
                        || FeatureLevel.V5.isIn(context.state().level()),
                "Gantry replicates " + engine.id() + " once all nodes run release 0.5.0.");
    }

    /** What a database is restored from. */
    record Origin(Database source, String ebsId, Database.@Nullable Recovery recovery) {}

    SdkPojo restore(RequestContext context, SdkPojo request) {
        return restore(context, request, () -> {
            Resource<DbSnapshot> row = snapshots
                    .resource()
                    .get(context.scope(), RequestMembers.text(request, "DBSnapshotIdentifier", "SnapshotIdentifier"));
            snapshots
                    .invalidState()
                    .unless(
                            Backups.SNAPSHOTS.status(context.state(), row).equals(ServerView.AVAILABLE),
                            "The snapshot is not available.");
            return new Origin(row.model().source(), row.model().ebsId(), null);
        });
    }

    SdkPojo restore(RequestContext context, SdkPojo request, Supplier<Origin> find) {
        return respond(context, request, kind.create(context, request, commands -> {
            Origin origin = find.get();
            var old = origin.source().settings();
            var inherited = DatabaseSettings.defaults(request, old.engine()).toBuilder()
                    .engineVersion(old.engineVersion())
                    .dbInstanceClass(old.dbInstanceClass())
                    .allocatedStorage(old.allocatedStorage())
                    .storageType(old.storageType())
                    .storageEncrypted(old.storageEncrypted())
                    .kmsKeyId(old.kmsKeyId())
                    .port(old.port())
                    .masterUsername(old.masterUsername())
                    .backupRetentionPeriod(old.backupRetentionPeriod())
                    .preferredBackupWindow(old.preferredBackupWindow())
                    .build();
            var settings = DatabaseSettings.merge(inherited, request)
                    .dbName(old.dbName())
                    .build();
            DatabaseSettings.validateChange(origin.source(), settings);
            return created(
                    context,
                    request,
                    settings,
                    newData(
                            context,
                            Check.present(origin.source().data(), "data")
                                    .passwords()
                                    .master(),
                            origin),
                    commands);
        }));
    }

    private Database.Data newData(RequestContext context, String encryptedPassword, @Nullable Origin origin) {
        return new Database.Data(
                ServerRequests.domain(context, "rds", dnsDomain),
                new Passwords(encryptedPassword, ServerRequests.encrypt(context, ServerRequests.newPassword())),
                null,
                origin == null ? null : origin.ebsId(),
                origin == null ? null : origin.recovery());
    }

    private Resource<Database> created(
            RequestContext context,
            SdkPojo request,
            CreateDbInstanceRequest settings,
            Database.@Nullable Data data,
            List<Command> commands) {
        String resourceId = (isCluster() ? "cluster-" : "db-")
                + ServerRequests.randomText(context.node().random(), 26);
        DBCluster cluster = isCluster()
                ? DBCluster.builder()
                        .availabilityZones(Zones.standard(context.region().region()))
                        .build()
                : null;
        var row = configured(
                context,
                request,
                Resource.of(
                        kind.id(kind.newName(request, MAX_NAME_LENGTH)),
                        new Database(resourceId, settings, cluster, data, Intent.CREATE, null, null, null)),
                settings,
                commands);
        if (settings.multiAZ()) {
            requireReplication(context, Check.present(RdsEngine.find(settings.engine()), "engine"));
        }
        ServerRequests.requireWorkers(context, settings.multiAZ() ? 2 : 1, settings.publiclyAccessible());
        requireEncryption(context, row.model(), settings.multiAZ() ? 2 : 1);
        return row;
    }

    private Resource<Database> configured(
            RequestContext context,
            SdkPojo request,
            Resource<Database> row,
            CreateDbInstanceRequest given,
            List<Command> commands) {
        Database old = row.model();
        var settings = DatabaseSettings.complete(context.scope(), given, isCluster(), commands);
        for (String member :
                List.of("MasterUserPassword", "ManageMasterUserPassword", "RotateMasterUserPassword", "DBPortNumber")) {
            COMBINATION.unless(
                    old.data() != null || RequestMembers.isEmpty(RequestMembers.valueOf(request, member)),
                    "Set " + member + " on the DB cluster.");
        }
        return RdsState.referring(
                context.state(),
                row.withModel(new Database(
                        old.resourceId(),
                        settings,
                        old.cluster() == null ? null : DatabaseSettings.ofCluster(old.cluster(), request),
                        old.data() == null
                                ? null
                                : MasterPasswords.apply(
                                        context,
                                        request,
                                        old.data(),
                                        settings.masterUsername(),
                                        kind.resource().arn(context.scope(), row),
                                        commands),
                        old.intent(),
                        null,
                        old.reader(),
                        null)));
    }

    SdkPojo modify(RequestContext context, SdkPojo request) {
        return respond(context, request, kind.update(context, request, (row, commands) -> {
            Database old = row.model();
            Intent intent = old.intent();
            kind.invalidState().unless(!intent.deleting(), "It is being deleted.");
            var settings = DatabaseSettings.merge(old.wantedSettings(), request).build();
            DatabaseSettings.validateChange(old, settings);
            var subnetGroups = RdsResources.SUBNET_GROUPS.kind().resource();
            COMBINATION.unless(
                    subnetGroups
                            .get(context.scope(), settings.dbSubnetGroupName())
                            .model()
                            .vpcId()
                            .equals(subnetGroups
                                    .get(context.scope(), old.settings().dbSubnetGroupName())
                                    .model()
                                    .vpcId()),
                    "Gantry does not move a database to another VPC. Restore a snapshot there.");
            if (settings.multiAZ()) {
                requireReplication(context, old.engine());
                COMBINATION.unless(
                        Standbys.canReplicate(DatabaseServers.of(context.state(), row)),
                        "The instance was started by an earlier release of Gantry. Reboot it first.");
            }
            ServerRequests.requireWorkers(
                    context,
                    settings.multiAZ() && !old.settings().multiAZ() ? 2 : 0,
                    settings.publiclyAccessible() && !old.settings().publiclyAccessible());
            requireEncryption(
                    context, old, settings.multiAZ() && !old.settings().multiAZ() ? 2 : 0);
            Resource<Database> next = configured(
                    context,
                    request,
                    row.withModel(old.with(intent.to(intent.goal(), "modifying"))),
                    settings,
                    commands);
            return defers(context, request, row)
                    ? next.withModel(next.model().deferring(PendingChanges.of(old.settings())))
                    : next;
        }));
    }

    /** A change can interrupt only a server that runs, and may be what another one needs to start. */
    private static boolean defers(RequestContext context, SdkPojo request, Resource<Database> row) {
        ServerView server = DatabaseServers.of(context.state(), row);
        Task task = server.primary().task();
        return !Boolean.TRUE.equals(RequestMembers.valueOf(request, "ApplyImmediately"))
                && FeatureLevel.V5.isIn(context.state().level())
                && server.server().initialized()
                && task != null
                && task.last() == Task.Status.RUNNING
                && server.spec().intent().goal() == Intent.Goal.RUNNING;
    }

    private static void requireRunning(RowKind<Database> kind, Resource<Database> row) {
        kind.invalidState()
                .unless(
                        row.model().intent().goal() == Intent.Goal.RUNNING,
                        "%s %s is stopped, or is being deleted.".formatted(kind.noun(), RowIds.name(row)));
    }

    private SdkPojo intend(RequestContext context, SdkPojo request, Function<Resource<Database>, Intent> next) {
        return respond(
                context,
                request,
                kind.update(
                        context, request, (row, _) -> row.withModel(row.model().with(next.apply(row)))));
    }

    SdkPojo stop(RequestContext context, SdkPojo request) {
        return intend(context, request, row -> {
            requireRunning(kind, row);
            COMBINATION.unless(row.model().data() != null, "Stop the DB cluster instead.");
            return row.model().intent().to(Intent.Goal.STOPPED, "stopping");
        });
    }

    SdkPojo start(RequestContext context, SdkPojo request) {
        return intend(context, request, row -> {
            Intent intent = row.model().intent();
            kind.invalidState()
                    .unless(intent.goal() == Intent.Goal.STOPPED && !intent.deleting(), "It is not stopped.");
            return intent.to(Intent.Goal.RUNNING, "starting");
        });
    }

    SdkPojo reboot(RequestContext context, RebootDbInstanceRequest request) {
        return respond(context, request, kind.update(context, request, (row, commands) -> {
            requireRunning(kind, row);
            boolean failsOver = Boolean.TRUE.equals(request.forceFailover());
            COMBINATION.unless(
                    !failsOver
                            || row.model().settings().multiAZ()
                            || canRescue(DatabaseServers.of(context.state(), row)),
                    "ForceFailover needs a MultiAZ instance.");
            kind.invalidState().unless(!failsOver || canFailOver(context, row), "The standby is not in sync.");
            Intent next = failsOver
                    ? row.model().intent().failedOver()
                    : row.model().intent().restarted("rebooting");
            shareIntent(context, row, next, commands);
            return row.withModel(row.model().with(next));
        }));
    }

    SdkPojo failOver(RequestContext context, FailoverDbClusterRequest request) {
        return respond(context, request, kind.update(context, request, (row, commands) -> {
            requireRunning(kind, row);
            Resource<Database> reader = ClusterMembers.of(context.state(), row).reader();
            if (reader == null) {
                throw kind.invalidState().apply("The cluster has no reader.");
            }
            String target = RequestMembers.text(request, "TargetDBInstanceIdentifier");
            RowKind.INVALID.unless(
                    target.isEmpty() || target.equalsIgnoreCase(RowIds.name(reader)),
                    "The only reader is " + RowIds.name(reader) + '.');
            kind.invalidState().unless(canFailOver(context, row), "The reader is not in sync.");
            shareIntent(context, row, reader.model().intent().failedOver(), commands);
            return row.withModel(row.model().with(row.model().intent().to(Intent.Goal.RUNNING, "failing-over")));
        }));
    }

    /** The instances of a cluster count reboots and failovers alike, so that either can be deleted. */
    private static void shareIntent(
            RequestContext context, Resource<Database> row, Intent next, List<Command> commands) {
        ClusterMembers.of(context.state(), RdsState.holder(context.state(), row)).all().stream()
                .filter(other ->
                        !other.id().equals(row.id()) && !other.model().intent().deleting())
                .forEach(other -> commands.add(new ResourceCommands.PutResource(
                        other.withModel(other.model().with(next)))));
    }

    private static boolean canFailOver(RequestContext context, Resource<Database> row) {
        ServerView server = DatabaseServers.of(context.state(), row);
        return server.server().roles().replication() == Roles.Replication.IN_SYNC || canRescue(server);
    }

    /** An instance that is not MultiAZ can have a standby too, or wait for one after a restore. */
    private static boolean canRescue(ServerView server) {
        return (server.primary().isLost(0) && server.hasStandbyCopy())
                || server.server().status().awaitsUnknownStandby();
    }

    /** A deletion that waits for its final snapshot can be repeated without one. */
    SdkPojo delete(RequestContext context, SdkPojo request) {
        boolean skips = Boolean.TRUE.equals(RequestMembers.valueOf(request, "SkipFinalSnapshot"));
        String name = RequestMembers.text(request, "FinalDBSnapshotIdentifier");
        return respond(context, request, kind.update(context, request, (row, commands) -> {
            Database old = row.model();
            // Terraform recognizes the wording of these two.
            COMBINATION.unless(
                    !old.settings().deletionProtection(),
                    "Cannot delete protected %s, please disable deletion protection and try again."
                            .formatted(isCluster() ? "Cluster" : "DB Instance"));
            kind.invalidState()
                    .unless(
                            !old.intent().deleting() || (skips && old.intent().goal() == Intent.Goal.STOPPED),
                            RowIds.name(row) + " is already being deleted.");
            kind.invalidState()
                    .unless(
                            !isCluster()
                                    || ClusterMembers.of(context.state(), row).all().stream()
                                            .allMatch(each ->
                                                    each.model().intent().deleting()),
                            "The cluster still has a DB instance.");
            COMBINATION.unless(
                    old.data() == null ? name.isEmpty() : skips == name.isEmpty(),
                    old.data() == null
                            ? "Only the DB cluster has a final snapshot."
                            : "Specify either FinalDBSnapshotIdentifier or SkipFinalSnapshot.");
            String last = null;
            ServerView server = name.isEmpty() ? null : DatabaseServers.of(context.state(), row);
            if (server != null && server.server().initialized()) {
                String obstacle = server.snapshotObstacle();
                kind.invalidState().unless(obstacle == null, "There can be no final snapshot. " + obstacle);
                snapshots.requireAbsent(context, name);
                var snapshot = Backups.row(
                        row,
                        "manual",
                        RowKind.identifier("FinalDBSnapshotIdentifier", name, SnapshotApi.MAX_NAME_LENGTH),
                        context.node().clock().nowMillis());
                commands.add(new ResourceCommands.PutResource(snapshot));
                last = snapshot.id();
            }
            return RdsState.referring(
                    context.state(),
                    row.withModel(new Database(
                            old.resourceId(),
                            old.settings(),
                            old.cluster(),
                            old.data(),
                            old.intent().deleted(last != null),
                            new Database.Deletion(
                                    last,
                                    Boolean.FALSE.equals(RequestMembers.valueOf(request, "DeleteAutomatedBackups"))),
                            old.reader(),
                            null)));
        }));
    }
}
