package io.gantry.control.services.rds.core;

import io.gantry.common.check.Check;
import io.gantry.common.model.Resources;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.engines.core.Engine;
import io.gantry.control.services.engines.core.EngineState;
import io.gantry.control.services.engines.core.Intent;
import io.gantry.control.services.engines.core.RowIds;
import io.gantry.control.services.engines.core.ServerSpec;
import io.gantry.control.services.engines.core.ServerView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Derives the server of a database. That of a cluster runs while the cluster has an instance. */
public final class DatabaseServers {
    public static final String SERVERLESS = "db.serverless";
    private static final int MIB_PER_CAPACITY_UNIT = 2_048;
    private static final double SERVERLESS_UNITS = 2;

    private DatabaseServers() {}

    public static ServerView of(State state, Resource<Database> any) {
        Resource<Database> row = RdsState.holder(state, any);
        ClusterMembers members = ClusterMembers.of(state, row);
        Resource<Database> writer = members.writer();
        Database database = row.model();
        var settings = database.settings();
        Database.Data data = Check.present(database.data(), row.id());
        boolean isCluster = database.cluster() != null;
        String name = RowIds.name(row);
        var names = new ArrayList<String>();
        var dimensions = new ArrayList<List<String>>();
        var parameters = new TreeMap<>(parameters(state, database));
        var readerNames = new ArrayList<String>();
        for (Resource<Database> instance : members.active()) {
            (instance.equals(members.reader()) ? readerNames : names).add(RowIds.name(instance) + '.' + data.domain());
        }
        Database first = writer == null ? null : members.active().getFirst().model();
        if (first != null) {
            parameters.putAll(parameters(state, first));
        }
        if (writer != null) {
            dimensions.add(List.of("DBInstanceIdentifier", RowIds.name(writer)));
        }
        if (isCluster) {
            names.add(clusterEndpoints(row).getFirst());
            (members.reader() == null ? names : readerNames)
                    .add(clusterEndpoints(row).getLast());
            dimensions.add(List.of("DBClusterIdentifier", name));
        }
        String forceTls = parameters.remove("rds.force_ssl");
        String log = database.engine().logName();
        var subnets = EngineState.subnetGroup(state, RdsState.subnetGroupId(database));
        var storage = new ServerSpec.Storage(
                settings.allocatedStorage(),
                settings.storageEncrypted(),
                data.restoredFrom(),
                data.recovery() == null ? null : data.recovery().target());
        var network = new ServerSpec.Network(
                subnets.vpcId(),
                subnets.subnets(),
                settings.vpcSecurityGroupIds(),
                settings.port(),
                first != null && first.settings().publiclyAccessible(),
                names,
                readerNames);
        var access = new ServerSpec.Access(
                settings.masterUsername(),
                Objects.toString(settings.dbName(), ""),
                data.passwords(),
                forceTls == null
                        ? database.engine().forcesTls(database.majorVersion())
                        : !forceTls.matches("(?i)0|false|off"));
        String logGroup = settings.enableCloudwatchLogsExports().contains(log)
                ? "/aws/rds/%s/%s/%s".formatted(isCluster ? "cluster" : "instance", name, log)
                : null;
        return new ServerView(
                state,
                new ServerSpec(
                        database.serverId(),
                        RdsState.DATABASES.reference(row.id()),
                        new Engine.Version(database.engine().program(), database.majorVersion()),
                        isCluster ? intent(row, members.latest()) : database.intent(),
                        members.active().stream()
                                .map(instance -> size(database, instance))
                                .max(Comparator.comparingLong(Resources::memoryMib))
                                .orElseGet(() -> size(database, null)),
                        storage,
                        network,
                        access,
                        parameters,
                        Standbys.recovery(state, row, members),
                        logGroup,
                        dimensions,
                        row.tags()));
    }

    public static Map<String, String> parameters(View view, Database database) {
        return EngineState.parameters(view, RdsState.parameterGroupId(database));
    }

    /** The writer's and the reader's endpoint. */
    public static List<String> clusterEndpoints(Resource<Database> row) {
        return Stream.of(".cluster-", ".cluster-ro-")
                .map(kind -> RowIds.name(row)
                        + kind
                        + Check.present(row.model().data(), row.id()).domain())
                .toList();
    }

    private static Intent intent(Resource<Database> cluster, @Nullable Resource<Database> writer) {
        Intent own = cluster.model().intent();
        if (own.goal() != Intent.Goal.RUNNING) {
            return own;
        }
        if (writer == null || writer.model().intent().deleting()) {
            return own.to(Intent.Goal.STOPPED, "modifying");
        }
        Intent instance = writer.model().intent();
        return writer.version() >= cluster.version() ? instance : instance.to(Intent.Goal.RUNNING, own.activity());
    }

    /** A serverless instance has a fixed size within its range. */
    private static Resources size(Database database, @Nullable Resource<Database> writer) {
        Resources size = writer == null
                ? null
                : ServerSpec.sizeOf("db.", writer.model().settings().dbInstanceClass());
        if (size != null) {
            return size;
        }
        var range = database.cluster() == null ? null : database.cluster().serverlessV2ScalingConfiguration();
        int memory = (int) (MIB_PER_CAPACITY_UNIT
                * (range == null
                        ? SERVERLESS_UNITS
                        : Math.clamp(SERVERLESS_UNITS, range.minCapacity(), range.maxCapacity())));
        return new Resources(memory / 8, memory);
    }

    public static String status(State state, Resource<Database> row) {
        Intent intent = row.model().intent();
        if (intent.deleting()) {
            return intent.activity();
        }
        Resource<Database> writer = ClusterMembers.of(state, row).latest();
        boolean idleCluster = row.model().cluster() != null
                && intent.goal() == Intent.Goal.RUNNING
                && (writer == null || writer.version() >= row.version());
        return idleCluster ? ServerView.AVAILABLE : of(state, row).status();
    }
}
