package io.gantry.control.services.rds.core;

import io.gantry.common.check.Check;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.engines.core.EngineState;
import io.gantry.control.services.engines.core.RowIds;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;

/** Declares the state of RDS. */
public final class RdsState {
    public static final String INSTANCE_TYPE = "rds:db";
    public static final String CLUSTER_TYPE = "rds:cluster";
    public static final String SNAPSHOT_TYPE = "rds:snapshot";
    public static final String CLUSTER_SNAPSHOT_TYPE = "rds:cluster-snapshot";
    public static final String SUBNET_GROUP_TYPE = "rds:subgrp";
    public static final String PARAMETER_GROUP_TYPE = "rds:pg";
    public static final String CLUSTER_PARAMETER_GROUP_TYPE = "rds:cluster-pg";
    public static final String OPTION_GROUP_TYPE = "rds:og";

    public static final ResourceType<Database> DATABASES = ResourceType.of(
                    "rds.databases", Database.class, "The database", EngineState.DUPLICATE)
            .uniqueName(Database::slot)
            .quota(80, "QuotaExceeded")
            .build();

    public static final ResourceType<DbSnapshot> SNAPSHOTS = ResourceType.of(
                    "rds.snapshots", DbSnapshot.class, "The snapshot", EngineState.DUPLICATE)
            .quota(4_000, "QuotaExceeded")
            .build();

    private RdsState() {}

    public static void declare(Schema.Builder schema) {
        DATABASES.declare(schema);
        SNAPSHOTS.declare(schema);
        ArchiveState.declare(schema);
    }

    /** The row that has the data: the cluster of an instance, or else the row itself. */
    public static Resource<Database> holder(View view, Resource<Database> row) {
        String cluster = row.model().settings().dbClusterIdentifier();
        return cluster == null ? row : Check.present(DATABASES.find(view, RowIds.of(CLUSTER_TYPE, cluster)), cluster);
    }

    static String subnetGroupId(Database database) {
        return RowIds.of(SUBNET_GROUP_TYPE, String.valueOf(database.settings().dbSubnetGroupName()));
    }

    static String parameterGroupId(Database database) {
        return RowIds.of(
                database.cluster() == null ? PARAMETER_GROUP_TYPE : CLUSTER_PARAMETER_GROUP_TYPE,
                database.settings().dbParameterGroupName());
    }

    /** A row with references to all that must outlast it. */
    public static Resource<Database> referring(View view, Resource<Database> row) {
        Database database = row.model();
        var settings = database.settings();
        var references = new TreeSet<String>();
        settings.vpcSecurityGroupIds().forEach(id -> references.add(Ec2State.GROUPS.reference(id)));
        RowIds.references(view, EngineState.SUBNET_GROUPS, subnetGroupId(database))
                .forEach(references::add);
        RowIds.references(
                        view,
                        EngineState.PARAMETER_GROUPS,
                        parameterGroupId(database),
                        RowIds.of(OPTION_GROUP_TYPE, Objects.toString(settings.optionGroupName(), "")))
                .forEach(references::add);
        if (database.data() == null) {
            references.add(DATABASES.reference(holder(view, row).id()));
        } else if (database.data().restoredFrom() != null
                && database.deletion() == null
                && EngineState.SERVERS.find(view, database.serverId()) == null) {
            references.add(EbsState.SNAPSHOTS.reference(database.data().restoredFrom()));
        }
        if (database.deletion() != null && database.deletion().finalSnapshot() != null) {
            references.add(SNAPSHOTS.reference(database.deletion().finalSnapshot()));
        }
        return row.withReferences(List.copyOf(references));
    }
}
