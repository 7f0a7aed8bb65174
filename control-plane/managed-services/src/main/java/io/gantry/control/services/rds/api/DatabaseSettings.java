package io.gantry.control.services.rds.api;

import static io.gantry.control.services.engines.api.RowKind.COMBINATION;
import static io.gantry.control.services.engines.api.RowKind.INVALID;

import io.gantry.common.check.Check;
import io.gantry.control.aws.JsonForm;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.engines.api.ParameterGroupApi;
import io.gantry.control.services.engines.api.ServerRequests;
import io.gantry.control.services.engines.api.SubnetGroupApi;
import io.gantry.control.services.engines.core.Engine;
import io.gantry.control.services.engines.core.RowIds;
import io.gantry.control.services.engines.core.ServerSnapshots;
import io.gantry.control.services.rds.core.Database;
import io.gantry.control.services.rds.core.DatabaseServers;
import io.gantry.control.services.rds.core.MaintenanceWindow;
import io.gantry.control.services.rds.core.RdsEngine;
import io.gantry.control.services.rds.core.StorageGrowth;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.rds.model.CreateDbInstanceRequest;
import software.amazon.awssdk.services.rds.model.DBCluster;
import software.amazon.awssdk.services.rds.model.ServerlessV2ScalingConfigurationInfo;

/**
 * Merges the requests that create, restore and modify instances and clusters into their settings, and validates those.
 */
final class DatabaseSettings {
    static final UnaryOperator<String> MEMBERS = ServerRequests.rules(
            "DB(Instance|Cluster|Snapshot)Identifier|SnapshotIdentifier|DBName|DatabaseName|AllocatedStorage|DBInstanceClass"
                    + "|Engine|EngineVersion|MasterUsername|(Manage|Rotate)?MasterUserPassword|VpcSecurityGroupIds|DBSubnetGroupName"
                    + "|DB(Cluster)?ParameterGroupName|BackupRetentionPeriod|PreferredBackupWindow|Port|DBPortNumber|MultiAZ|Tags"
                    + "|PubliclyAccessible|StorageEncrypted|CopyTagsToSnapshot|DeletionProtection|EnableCloudwatchLogsExports"
                    + "|CloudwatchLogsExportConfiguration|ServerlessV2ScalingConfiguration"
                    + "|ApplyImmediately|PreferredMaintenanceWindow|MaxAllocatedStorage"
                    + "|(Source|Target)DB(Instance|Cluster)Identifier|SourceDb(i|Cluster)ResourceId|Restore(To)?Time|UseLatestRestorableTime",
            "AvailabilityZones?|AutoMinorVersionUpgrade|LicenseModel|Iops|StorageThroughput|StorageType"
                    + "|OptionGroupName|MonitoringRoleArn|PromotionTier|DatabaseInsightsMode|.*PerformanceInsights.*"
                    + "|CACertificateIdentifier|CertificateRotationRestart|EngineLifecycleSupport|BackupTarget|DedicatedLogVolume"
                    + "|AllowMajorVersionUpgrade|DBInstanceParameterGroupName|UseDefaultProcessorFeatures|EnableHttpEndpoint");

    private static final int CLUSTER_GIB = 20;
    private static final int MIN_WINDOW_MINUTES = 30;
    private static final int MAX_RETENTION_DAYS = 35;
    private static final int MAX_PUBLIC_GROUPS = 4;
    private static final int MAX_BYTES = 8 << 10;

    private DatabaseSettings() {}

    static CreateDbInstanceRequest defaults(SdkPojo request, String engineName) {
        RdsEngine engine = RdsEngine.find(engineName);
        if (engine == null) {
            throw INVALID.apply(
                    "Gantry does not run the Engine '%s', only postgres, mysql, mariadb, aurora-postgresql and aurora-mysql."
                            .formatted(engineName));
        }
        return CreateDbInstanceRequest.builder()
                .engine(engine.id())
                .engineVersion(engine.defaultVersion())
                .port(engine.program().defaultPort())
                .allocatedStorage(engine.isAurora() ? CLUSTER_GIB : 0)
                .storageType(engine.isAurora() ? "aurora" : "gp2")
                .storageEncrypted(false)
                .multiAZ(false)
                .dbSubnetGroupName(SubnetGroupApi.DEFAULT)
                .publiclyAccessible(!engine.isAurora()
                        && RequestMembers.text(request, "DBSubnetGroupName").matches("|default"))
                .backupRetentionPeriod(1)
                .preferredBackupWindow("03:00-03:30")
                .preferredMaintenanceWindow(MaintenanceWindow.DEFAULT)
                .copyTagsToSnapshot(false)
                .deletionProtection(false)
                .autoMinorVersionUpgrade(true)
                .monitoringInterval(0)
                .enablePerformanceInsights(false)
                .networkType("IPV4")
                .caCertificateIdentifier("rds-ca-rsa2048-g1")
                .licenseModel(engine.program() == Engine.POSTGRES ? "postgresql-license" : "general-public-license")
                .build();
    }

    /** Takes the members that a request sets, by whichever name it has for them. */
    static CreateDbInstanceRequest.Builder merge(CreateDbInstanceRequest before, SdkPojo request) {
        var next = ModelCopy.into(before.toBuilder(), request)
                .engine(before.engine())
                .masterUserPassword(null)
                .tags(List.of())
                .dbClusterIdentifier(before.dbClusterIdentifier());
        String engine = RequestMembers.text(request, "Engine");
        COMBINATION.unless(
                engine.isEmpty() || engine.equalsIgnoreCase(before.engine()),
                "The Engine must be " + before.engine() + '.');
        ServerRequests.maintenanceWindow(request).forEach(text -> {
            MaintenanceWindow window = MaintenanceWindow.parse(text);
            INVALID.unless(
                    window != null && window.length().toMinutes() >= MIN_WINDOW_MINUTES,
                    "PreferredMaintenanceWindow must have the form ddd:hh24:mi-ddd:hh24:mi, and last at least 30 minutes.");
            next.preferredMaintenanceWindow(text);
        });
        RequestMembers.texts(request, "DatabaseName").forEach(next::dbName);
        RequestMembers.texts(request, "DBClusterParameterGroupName").forEach(next::dbParameterGroupName);
        if (RequestMembers.valueOf(request, "DBPortNumber") instanceof Integer port) {
            next.port(port);
        }
        // Terraform sends an empty version for the default.
        if (RequestMembers.text(request, "EngineVersion").isEmpty()) {
            next.engineVersion(before.engineVersion());
        }
        // A maximum that equals the size turns autoscaling off.
        if (next.build().allocatedStorage().equals(RequestMembers.valueOf(request, "MaxAllocatedStorage"))) {
            next.maxAllocatedStorage(null);
        }
        var logs = new TreeSet<>(next.build().enableCloudwatchLogsExports());
        logs.addAll(RequestMembers.texts(request, "CloudwatchLogsExportConfiguration.EnableLogTypes"));
        RequestMembers.texts(request, "CloudwatchLogsExportConfiguration.DisableLogTypes")
                .forEach(logs::remove);
        return next.enableCloudwatchLogsExports(logs);
    }

    /** Validates settings, and adds the default groups. */
    static CreateDbInstanceRequest complete(
            Scope scope, CreateDbInstanceRequest settings, boolean isCluster, List<Command> commands) {
        INVALID.unless(JsonForm.of(settings).length <= MAX_BYTES, "The settings exceed 8 KiB.");
        RdsEngine engine = Check.present(RdsEngine.find(settings.engine()), "engine");
        String major = engine.program().majorOf(settings.engineVersion());
        COMBINATION.unless(
                major != null,
                "Gantry has no image for the EngineVersion %s of %s, only for %s."
                        .formatted(
                                settings.engineVersion(),
                                engine.id(),
                                new TreeSet<>(engine.program().versions())));
        boolean isMember = settings.dbClusterIdentifier() != null;
        COMBINATION.unless(
                engine.isAurora() == (isCluster || isMember),
                "A DB cluster needs an Aurora engine, and an Aurora instance needs a DBClusterIdentifier.");
        COMBINATION.unless(
                !settings.multiAZ() || !engine.isAurora(),
                "MultiAZ does not apply to Aurora. Give the cluster a second instance.");
        if (!isCluster && !(isMember && DatabaseServers.SERVERLESS.equals(settings.dbInstanceClass()))) {
            ServerRequests.validateClass("DBInstanceClass", "db.", settings.dbInstanceClass());
        }
        String family = engine.id() + major;
        var parameters = (isCluster ? RdsResources.CLUSTER_PARAMETER_GROUPS : RdsResources.PARAMETER_GROUPS)
                .kind()
                .resource()
                .get(
                        scope,
                        RequestMembers.isEmpty(settings.dbParameterGroupName())
                                ? ParameterGroupApi.DEFAULT_PREFIX + family
                                : settings.dbParameterGroupName());
        COMBINATION.unless(
                parameters.model().family().equals(family),
                "The parameter group %s is of the family %s, not %s."
                        .formatted(RowIds.name(parameters), parameters.model().family(), family));
        var next = settings.toBuilder().dbParameterGroupName(RowIds.name(parameters));
        if (RequestMembers.isEmpty(settings.optionGroupName())) {
            next.optionGroupName(("default:" + engine.id() + '-' + major).replace('.', '-'));
        } else if (!settings.optionGroupName().startsWith("default:")) {
            next.optionGroupName(
                    RowIds.name(RdsResources.OPTION_GROUPS.resource().get(scope, settings.optionGroupName())));
        }
        if (isMember) {
            COMBINATION.unless(settings.vpcSecurityGroupIds().isEmpty(), "Set VpcSecurityGroupIds on the DB cluster.");
            return next.build();
        }
        validateData(settings, engine);
        return withNetwork(scope, next.build(), commands);
    }

    private static void validateData(CreateDbInstanceRequest settings, RdsEngine engine) {
        boolean postgres = engine.program() == Engine.POSTGRES;
        validateName(
                "MasterUsername",
                Objects.toString(settings.masterUsername(), ""),
                postgres ? 63 : 32,
                "rdsadmin|rds_superuser|pg_.*|public|none");
        if (!RequestMembers.isEmpty(settings.dbName())) {
            validateName(
                    "The database name",
                    settings.dbName(),
                    63,
                    postgres ? "rdsadmin|template[01]" : "mysql|sys|(information|performance)_schema");
        }
        ServerRequests.validatePort(settings.port());
        INVALID.unless(
                settings.allocatedStorage() >= 1 && settings.allocatedStorage() <= StorageGrowth.MAX_GIB,
                "AllocatedStorage must be from 1 to 16384.");
        INVALID.unless(
                settings.backupRetentionPeriod() >= 0 && settings.backupRetentionPeriod() <= MAX_RETENTION_DAYS,
                "BackupRetentionPeriod must be from 0 to 35.");
        INVALID.unless(
                ServerSnapshots.isWindow(settings.preferredBackupWindow()),
                "PreferredBackupWindow must have the form hh24:mi-hh24:mi.");
    }

    /** The scripts put these names into SQL. */
    private static void validateName(String what, String name, int maxLength, String reserved) {
        INVALID.unless(
                name.length() <= maxLength && name.matches("[A-Za-z][A-Za-z0-9_]*"),
                "%s must have at most %d letters, digits and underscores, and begin with a letter."
                        .formatted(what, maxLength));
        INVALID.unless(!name.matches("(?i)" + reserved), what + " cannot be " + name + ", which is reserved.");
    }

    /** Validates what must fit the data that a database already has. */
    static void validateChange(Database before, CreateDbInstanceRequest after) {
        COMBINATION.unless(
                before.majorVersion().equals(before.engine().program().majorOf(after.engineVersion())),
                "Gantry does not change the major EngineVersion. "
                        + (before.engine().program() == Engine.POSTGRES
                                ? "Follow the steps under 'Major version upgrades' in docs/storage/rds.md, which use logical replication."
                                : "Dump the data into a new database."));
        COMBINATION.unless(
                after.allocatedStorage() >= before.settings().allocatedStorage(),
                "AllocatedStorage cannot be less than " + before.settings().allocatedStorage() + '.');
    }

    /** The settings that only a cluster has. */
    static DBCluster ofCluster(DBCluster before, SdkPojo request) {
        var next = before.toBuilder();
        List<String> zones = RequestMembers.texts(request, "AvailabilityZones");
        if (!zones.isEmpty()) {
            next.availabilityZones(zones);
        }
        if (RequestMembers.valueOf(request, "EnableHttpEndpoint") instanceof Boolean enabled) {
            next.httpEndpointEnabled(enabled);
        }
        if (RequestMembers.valueOf(request, "ServerlessV2ScalingConfiguration") instanceof SdkPojo given) {
            var old = before.serverlessV2ScalingConfiguration();
            var range = ModelCopy.into(
                            old == null
                                    ? ServerlessV2ScalingConfigurationInfo.builder()
                                            .minCapacity(0.0)
                                            .maxCapacity(0.0)
                                    : old.toBuilder(),
                            given)
                    .build();
            INVALID.unless(
                    range.minCapacity() >= 0
                            && range.maxCapacity() >= Math.max(0.5, range.minCapacity())
                            && range.maxCapacity() <= 256,
                    "The capacities must satisfy 0 <= MinCapacity <= MaxCapacity <= 256, and MaxCapacity >= 0.5.");
            next.serverlessV2ScalingConfiguration(range);
        }
        INVALID.unless(JsonForm.of(next.build()).length <= MAX_BYTES, "The settings exceed 8 KiB.");
        return next.build();
    }

    private static CreateDbInstanceRequest withNetwork(
            Scope scope, CreateDbInstanceRequest settings, List<Command> commands) {

        var subnets = RdsResources.SUBNET_GROUPS.kind().resource().get(scope, settings.dbSubnetGroupName());
        List<String> groups =
                ServerRequests.securityGroups(scope.state(), subnets.model(), settings.vpcSecurityGroupIds(), commands);
        COMBINATION.unless(
                !settings.publiclyAccessible() || groups.size() <= MAX_PUBLIC_GROUPS,
                "A PubliclyAccessible instance can have at most 4 security groups.");
        return settings.toBuilder()
                .dbSubnetGroupName(RowIds.name(subnets))
                .vpcSecurityGroupIds(groups)
                .availabilityZone(Objects.requireNonNullElseGet(
                        settings.availabilityZone(),
                        () -> SubnetGroupApi.zoneOf(
                                scope.state(), subnets.model().subnets().getFirst())))
                .build();
    }
}
