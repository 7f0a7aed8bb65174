package io.gantry.control.contract.services;

import io.gantry.control.TestNode;
import io.gantry.control.contract.Instance;
import io.gantry.control.contract.ResourceContract;
import io.gantry.control.contract.ServiceContract;
import io.gantry.control.services.rds.TestArchive;
import io.gantry.control.services.rds.TestServers;
import io.gantry.control.services.rds.core.ArchiveState;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.rds.RdsClient;
import software.amazon.awssdk.services.rds.model.Filter;
import software.amazon.awssdk.services.rds.model.Parameter;
import software.amazon.awssdk.services.rds.model.Tag;

final class RdsContract extends ServiceContract<RdsClient> {
    private static final List<Filter> OTHER_ENGINE =
            List.of(Filter.builder().name("engine").values("mariadb").build());
    private static final List<Parameter> PARAMETERS = Stream.of("work_mem", "lock_timeout", "max_connections")
            .map(name -> Parameter.builder()
                    .parameterName(name)
                    .parameterValue("100")
                    .build())
            .toList();

    private List<String> subnetIds;
    private final ResourceContract<RdsClient> instance = tagged(
                    "db",
                    (c, name) -> c.createDBInstance(r -> r.dbInstanceIdentifier(name)
                            .engine("postgres")
                            .dbInstanceClass("db.t3.micro")
                            .allocatedStorage(20)
                            .publiclyAccessible(false)
                            .backupRetentionPeriod(0)
                            .masterUsername("app")
                            .masterUserPassword(secret("first-password"))
                            .tags(tagsOf(name))))
            .notFound("DBInstanceNotFound")
            .quota("rds.databases", "InstanceQuotaExceeded")
            .delete((c, it) ->
                    c.deleteDBInstance(r -> r.dbInstanceIdentifier(it.name()).skipFinalSnapshot(true)))
            .deletionTakes(Duration.ofSeconds(6));
    private final ResourceContract<RdsClient> cluster = tagged(
                    "cluster",
                    (c, name) -> c.createDBCluster(r -> r.dbClusterIdentifier(name)
                            .engine("aurora-postgresql")
                            .backupRetentionPeriod(0)
                            .masterUsername("app")
                            .masterUserPassword(secret("first-password"))
                            .tags(tagsOf(name))))
            .notFound("DBClusterNotFoundFault")
            .quota("rds.databases", "DBClusterQuotaExceededFault")
            .delete((c, it) ->
                    c.deleteDBCluster(r -> r.dbClusterIdentifier(it.name()).skipFinalSnapshot(true)))
            .deletionTakes(Duration.ofSeconds(6));
    private final ResourceContract<RdsClient> snapshot = tagged("snapshot", (c, name) -> {
                initialize(instance);
                c.createDBSnapshot(r -> r.dbSnapshotIdentifier(name)
                        .dbInstanceIdentifier(instance.name())
                        .tags(tagsOf(name)));
            })
            .notFound("DBSnapshotNotFound")
            .quota("rds.snapshots", "SnapshotQuotaExceeded")
            .delete((c, it) -> c.deleteDBSnapshot(r -> r.dbSnapshotIdentifier(it.name())));
    private final ResourceContract<RdsClient> clusterSnapshot = tagged("cluster-snapshot", (c, name) -> {
                initialize(cluster);
                c.createDBClusterSnapshot(r -> r.dbClusterSnapshotIdentifier(name)
                        .dbClusterIdentifier(cluster.name())
                        .tags(tagsOf(name)));
            })
            .notFound("DBClusterSnapshotNotFoundFault")
            .quota("rds.snapshots", "SnapshotQuotaExceeded")
            .delete((c, it) -> c.deleteDBClusterSnapshot(r -> r.dbClusterSnapshotIdentifier(it.name())));
    private final ResourceContract<RdsClient> subnets = tagged(
                    "subgrp",
                    (c, name) -> c.createDBSubnetGroup(r -> r.dbSubnetGroupName(name)
                            .dbSubnetGroupDescription("d")
                            .subnetIds(this.subnetIds)
                            .tags(tagsOf(name))))
            .notFound("DBSubnetGroupNotFoundFault")
            .quota("engines.subnetGroups", "DBSubnetGroupQuotaExceeded")
            .delete((c, it) -> c.deleteDBSubnetGroup(r -> r.dbSubnetGroupName(it.name())));
    private final ResourceContract<RdsClient> parameters = tagged(
                    "pg",
                    (c, name) -> c.createDBParameterGroup(r -> r.dbParameterGroupName(name)
                            .dbParameterGroupFamily("postgres16")
                            .description("d")
                            .tags(tagsOf(name))))
            .notFound("DBParameterGroupNotFound")
            .quota("engines.parameterGroups", "DBParameterGroupQuotaExceeded")
            .delete((c, it) -> c.deleteDBParameterGroup(r -> r.dbParameterGroupName(it.name())));
    private final ResourceContract<RdsClient> clusterParameters = tagged(
                    "cluster-pg",
                    (c, name) -> c.createDBClusterParameterGroup(r -> r.dbClusterParameterGroupName(name)
                            .dbParameterGroupFamily("postgres16")
                            .description("d")
                            .tags(tagsOf(name))))
            .notFound("DBParameterGroupNotFound")
            .quota("engines.parameterGroups", "DBParameterGroupQuotaExceeded")
            .delete((c, it) -> c.deleteDBClusterParameterGroup(r -> r.dbClusterParameterGroupName(it.name())));
    private final ResourceContract<RdsClient> options = tagged(
                    "og",
                    (c, name) -> c.createOptionGroup(r -> r.optionGroupName(name)
                            .engineName("mysql")
                            .majorEngineVersion("8.0")
                            .optionGroupDescription("d")
                            .tags(tagsOf(name))))
            .notFound("OptionGroupNotFoundFault")
            .quota("engines.parameterGroups", "OptionGroupQuotaExceededFault")
            .delete((c, it) -> c.deleteOptionGroup(r -> r.optionGroupName(it.name())));

    RdsContract() {
        super("rds", RdsClient.class);
        prepare(() -> subnetIds = client(Ec2Client.class).describeSubnets().subnets().stream()
                .map(each -> each.subnetId())
                .toList());
        instances();
        clusters();
        groups();
        configure("DescribeDB.*Groups", each -> each.otherFilter("Filters", OTHER_ENGINE));
        exempt(
                "paging.rows",
                "DescribeDBLogFiles|DescribeGlobalClusters",
                "There is one log file, and no global cluster.");
        read(c -> c.describeOptionGroups(_ -> {}))
                .lists(options)
                .on(arn("og:*"))
                .otherFilter("EngineName", "mariadb");
    }

    private void instances() {
        read(c -> c.describeDBInstances(_ -> {}))
                .lists(instance)
                .on(arn("db:*"))
                .otherFilter("Filters", OTHER_ENGINE);
        read(c -> c.describeDBInstances(r -> r.dbInstanceIdentifier(instance.name())));
        write(c -> c.modifyDBInstance(
                r -> r.dbInstanceIdentifier(instance.name()).masterUserPassword(secret("second-password"))));
        write(c -> c.stopDBInstance(r -> r.dbInstanceIdentifier(instance.name())));
        write(c -> {
            client().stopDBInstance(r -> r.dbInstanceIdentifier(instance.name()));
            c.startDBInstance(r -> r.dbInstanceIdentifier(instance.name()));
        });
        read(c -> c.describeDBSnapshots(_ -> {}))
                .lists(snapshot)
                .on(arn("snapshot:*"))
                .otherFilter("Filters", OTHER_ENGINE);
        read(c -> c.describeDBSnapshots(r -> r.dbSnapshotIdentifier(snapshot.name())));
        read(c -> c.describeDBSnapshotAttributes(r -> r.dbSnapshotIdentifier(snapshot.name())));
        configure("CreateDBSnapshot", each -> each.needs("rds:CreateDBSnapshot", instance::arn));
        write(c -> c.restoreDBInstanceFromDBSnapshot(r -> r.dbInstanceIdentifier("new")
                        .dbSnapshotIdentifier(snapshot.name())
                        .tags(tagsOf("new"))))
                .creates(instance, arn("db:new"))
                .needs("rds:RestoreDBInstanceFromDBSnapshot", snapshot::arn);
        write(c -> c.restoreDBInstanceToPointInTime(r -> r.targetDBInstanceIdentifier("new")
                        .sourceDBInstanceIdentifier(archived(instance))
                        .useLatestRestorableTime(true)
                        .tags(tagsOf("new"))))
                .creates(instance, arn("db:new"))
                .needs("rds:RestoreDBInstanceToPointInTime", instance::arn);
        write(c -> c.rebootDBInstance(r -> r.dbInstanceIdentifier(instance.name())));
        read(c -> c.describeDBLogFiles(r -> r.dbInstanceIdentifier(instance.name())));
        read(c -> c.downloadDBLogFilePortion(
                        r -> r.dbInstanceIdentifier(instance.name()).logFileName("other")))
                .failsWith("DBLogFileNotFoundFault");
        read(c -> c.describeDBEngineVersions(_ -> {})).otherFilter("Engine", "mysql");
    }

    private void clusters() {
        read(c -> c.describeDBClusters(_ -> {}))
                .lists(cluster)
                .on(arn("cluster:*"))
                .otherFilter("Filters", OTHER_ENGINE);
        read(c -> c.describeDBClusters(r -> r.dbClusterIdentifier(cluster.name())));
        write(c -> c.modifyDBCluster(
                r -> r.dbClusterIdentifier(cluster.name()).masterUserPassword(secret("second-password"))));
        write(c -> c.stopDBCluster(r -> r.dbClusterIdentifier(cluster.name())));
        write(c -> {
            client().stopDBCluster(r -> r.dbClusterIdentifier(cluster.name()));
            c.startDBCluster(r -> r.dbClusterIdentifier(cluster.name()));
        });
        read(c -> c.describeDBClusterSnapshots(_ -> {}))
                .lists(clusterSnapshot)
                .on(arn("cluster-snapshot:*"))
                .otherFilter("Filters", OTHER_ENGINE);
        read(c -> c.describeDBClusterSnapshots(r -> r.dbClusterSnapshotIdentifier(clusterSnapshot.name())));
        read(c -> c.describeDBClusterSnapshotAttributes(r -> r.dbClusterSnapshotIdentifier(clusterSnapshot.name())));
        configure("CreateDBClusterSnapshot", each -> each.needs("rds:CreateDBClusterSnapshot", cluster::arn));
        write(c -> c.restoreDBClusterFromSnapshot(r -> r.dbClusterIdentifier("new")
                        .engine("aurora-postgresql")
                        .snapshotIdentifier(clusterSnapshot.name())
                        .tags(tagsOf("new"))))
                .creates(cluster, arn("cluster:new"))
                .needs("rds:RestoreDBClusterFromSnapshot", clusterSnapshot::arn);
        write(c -> c.restoreDBClusterToPointInTime(r -> r.dbClusterIdentifier("new")
                        .sourceDBClusterIdentifier(archived(cluster))
                        .useLatestRestorableTime(true)
                        .tags(tagsOf("new"))))
                .creates(cluster, arn("cluster:new"))
                .needs("rds:RestoreDBClusterToPointInTime", cluster::arn);
        write(c -> c.failoverDBCluster(r -> r.dbClusterIdentifier(withReader())));
        read(c -> c.describeGlobalClusters(_ -> {})).on("arn:aws:rds::" + TestNode.ACCOUNT + ":global-cluster:*");
    }

    private void groups() {
        read(c -> c.describeDBSubnetGroups(_ -> {})).lists(subnets).on(arn("subgrp:*"));
        read(c -> c.describeDBSubnetGroups(r -> r.dbSubnetGroupName(subnets.name())));
        write(c ->
                c.modifyDBSubnetGroup(r -> r.dbSubnetGroupName(subnets.name()).subnetIds(subnetIds.subList(0, 2))));
        read(c -> c.describeDBParameterGroups(_ -> {})).lists(parameters).on(arn("pg:*"));
        write(c -> c.modifyDBParameterGroup(
                r -> r.dbParameterGroupName(parameters.name()).parameters(PARAMETERS)));
        write(c -> {
            client().modifyDBParameterGroup(
                            r -> r.dbParameterGroupName(parameters.name()).parameters(PARAMETERS));
            c.resetDBParameterGroup(
                    r -> r.dbParameterGroupName(parameters.name()).resetAllParameters(true));
        });
        read(c -> {
                    client().modifyDBParameterGroup(r ->
                            r.dbParameterGroupName(parameters.name()).parameters(PARAMETERS));
                    c.describeDBParameters(r -> r.dbParameterGroupName(parameters.name()));
                })
                .otherFilter("Source", "system");
        read(c -> c.describeDBClusterParameterGroups(_ -> {}))
                .lists(clusterParameters)
                .on(arn("cluster-pg:*"));
        write(c -> c.modifyDBClusterParameterGroup(
                r -> r.dbClusterParameterGroupName(clusterParameters.name()).parameters(PARAMETERS)));
        write(c -> {
            client().modifyDBClusterParameterGroup(r ->
                    r.dbClusterParameterGroupName(clusterParameters.name()).parameters(PARAMETERS));
            c.resetDBClusterParameterGroup(
                    r -> r.dbClusterParameterGroupName(clusterParameters.name()).resetAllParameters(true));
        });
        read(c -> {
                    client().modifyDBClusterParameterGroup(r -> r.dbClusterParameterGroupName(clusterParameters.name())
                            .parameters(PARAMETERS));
                    c.describeDBClusterParameters(r -> r.dbClusterParameterGroupName(clusterParameters.name()));
                })
                .otherFilter("Source", "system");
    }

    private void initialize(ResourceContract<RdsClient> source) {
        source.get(0);
        if (!TestServers.areInitialized(node())) {
            TestServers.initialize(node());
        }
    }

    /** Gives a database a restorable time, and returns its name. */
    private String archived(ResourceContract<RdsClient> source) {
        initialize(source);
        String name = source.name();
        if (node().context.replica().state().get(ArchiveState.ARCHIVES).size() == 0) {
            new TestArchive(
                            node(),
                            source == instance
                                    ? client().modifyDBInstance(r ->
                                                    r.dbInstanceIdentifier(name).backupRetentionPeriod(1))
                                            .dbInstance()
                                            .dbiResourceId()
                                    : runningCluster(name))
                    .begin();
        }
        return name;
    }

    private String withReader() {
        String name = cluster.name();
        if (client().describeDBClusters(r -> r.dbClusterIdentifier(name))
                .dbClusters()
                .getFirst()
                .dbClusterMembers()
                .isEmpty()) {
            addInstance("writer", name);
            TestServers.addReader(node(), "writer");
        }
        return name;
    }

    private void addInstance(String name, String toCluster) {
        client().createDBInstance(r -> r.dbInstanceIdentifier(name)
                .dbClusterIdentifier(toCluster)
                .engine("aurora-postgresql")
                .dbInstanceClass("db.serverless"));
    }

    private String runningCluster(String name) {
        addInstance("writer", name);
        return client().modifyDBCluster(r -> r.dbClusterIdentifier(name).backupRetentionPeriod(1))
                .dbCluster()
                .dbClusterResourceId();
    }

    private List<Tag> tagsOf(String name) {
        return name.equals("new") ? tags(Tag::builder) : null;
    }

    /** Declares a resource with the example of its creation. */
    private ResourceContract<RdsClient> tagged(String type, BiConsumer<RdsClient, String> create) {
        ResourceContract<RdsClient> resource = resource("rds:" + type, n -> {
            create.accept(client(), type + n);
            return new Instance(type + n, arn(type + ':' + type + n));
        });
        resource.tags(
                (c, it, tags) ->
                        c.addTagsToResource(r -> r.resourceName(it.arn()).tags(tags(tags, Tag::builder))),
                (c, it, keys) ->
                        c.removeTagsFromResource(r -> r.resourceName(it.arn()).tagKeys(keys)),
                (c, it) -> c.listTagsForResource(r -> r.resourceName(it.arn())).tagList());
        write(c -> create.accept(c, "new")).creates(resource, arn(type + ":new"));
        return resource;
    }
}
