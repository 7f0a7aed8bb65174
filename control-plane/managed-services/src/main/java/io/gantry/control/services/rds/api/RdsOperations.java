package io.gantry.control.services.rds.api;

import static io.gantry.control.services.engines.api.RowKind.INVALID;
import static io.gantry.control.services.rds.api.RdsResources.CLUSTERS;
import static io.gantry.control.services.rds.api.RdsResources.CLUSTER_PARAMETER_GROUPS;
import static io.gantry.control.services.rds.api.RdsResources.CLUSTER_SNAPSHOTS;
import static io.gantry.control.services.rds.api.RdsResources.INSTANCES;
import static io.gantry.control.services.rds.api.RdsResources.OPTION_GROUPS;
import static io.gantry.control.services.rds.api.RdsResources.PARAMETER_GROUPS;
import static io.gantry.control.services.rds.api.RdsResources.SNAPSHOTS;
import static io.gantry.control.services.rds.api.RdsResources.SUBNET_GROUPS;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.services.ecs.stream.TaskCommands;
import io.gantry.control.services.engines.api.RowKind;
import io.gantry.control.services.engines.api.ServerRequests;
import io.gantry.control.services.engines.core.ServerView;
import io.gantry.control.services.kms.api.KeyMembers;
import io.gantry.control.services.rds.core.RdsEngine;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.rds.model.AddTagsToResourceRequest;
import software.amazon.awssdk.services.rds.model.CreateDbClusterParameterGroupRequest;
import software.amazon.awssdk.services.rds.model.CreateDbClusterRequest;
import software.amazon.awssdk.services.rds.model.CreateDbClusterSnapshotRequest;
import software.amazon.awssdk.services.rds.model.CreateDbInstanceRequest;
import software.amazon.awssdk.services.rds.model.CreateDbParameterGroupRequest;
import software.amazon.awssdk.services.rds.model.CreateDbSnapshotRequest;
import software.amazon.awssdk.services.rds.model.CreateDbSubnetGroupRequest;
import software.amazon.awssdk.services.rds.model.DBEngineVersion;
import software.amazon.awssdk.services.rds.model.DeleteDbClusterParameterGroupRequest;
import software.amazon.awssdk.services.rds.model.DeleteDbClusterRequest;
import software.amazon.awssdk.services.rds.model.DeleteDbClusterSnapshotRequest;
import software.amazon.awssdk.services.rds.model.DeleteDbInstanceRequest;
import software.amazon.awssdk.services.rds.model.DeleteDbParameterGroupRequest;
import software.amazon.awssdk.services.rds.model.DeleteDbSnapshotRequest;
import software.amazon.awssdk.services.rds.model.DeleteDbSubnetGroupRequest;
import software.amazon.awssdk.services.rds.model.DescribeDbClusterParameterGroupsRequest;
import software.amazon.awssdk.services.rds.model.DescribeDbClusterParametersRequest;
import software.amazon.awssdk.services.rds.model.DescribeDbClusterSnapshotAttributesRequest;
import software.amazon.awssdk.services.rds.model.DescribeDbClusterSnapshotsRequest;
import software.amazon.awssdk.services.rds.model.DescribeDbClustersRequest;
import software.amazon.awssdk.services.rds.model.DescribeDbEngineVersionsRequest;
import software.amazon.awssdk.services.rds.model.DescribeDbInstancesRequest;
import software.amazon.awssdk.services.rds.model.DescribeDbParameterGroupsRequest;
import software.amazon.awssdk.services.rds.model.DescribeDbParametersRequest;
import software.amazon.awssdk.services.rds.model.DescribeDbSnapshotAttributesRequest;
import software.amazon.awssdk.services.rds.model.DescribeDbSnapshotsRequest;
import software.amazon.awssdk.services.rds.model.DescribeDbSubnetGroupsRequest;
import software.amazon.awssdk.services.rds.model.DescribeGlobalClustersRequest;
import software.amazon.awssdk.services.rds.model.FailoverDbClusterRequest;
import software.amazon.awssdk.services.rds.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.rds.model.ModifyDbClusterParameterGroupRequest;
import software.amazon.awssdk.services.rds.model.ModifyDbClusterRequest;
import software.amazon.awssdk.services.rds.model.ModifyDbInstanceRequest;
import software.amazon.awssdk.services.rds.model.ModifyDbParameterGroupRequest;
import software.amazon.awssdk.services.rds.model.ModifyDbSubnetGroupRequest;
import software.amazon.awssdk.services.rds.model.RebootDbInstanceRequest;
import software.amazon.awssdk.services.rds.model.RemoveTagsFromResourceRequest;
import software.amazon.awssdk.services.rds.model.ResetDbClusterParameterGroupRequest;
import software.amazon.awssdk.services.rds.model.ResetDbParameterGroupRequest;
import software.amazon.awssdk.services.rds.model.RestoreDbClusterFromSnapshotRequest;
import software.amazon.awssdk.services.rds.model.RestoreDbClusterToPointInTimeRequest;
import software.amazon.awssdk.services.rds.model.RestoreDbInstanceFromDbSnapshotRequest;
import software.amazon.awssdk.services.rds.model.RestoreDbInstanceToPointInTimeRequest;
import software.amazon.awssdk.services.rds.model.StartDbClusterRequest;
import software.amazon.awssdk.services.rds.model.StartDbInstanceRequest;
import software.amazon.awssdk.services.rds.model.StopDbClusterRequest;
import software.amazon.awssdk.services.rds.model.StopDbInstanceRequest;

/** Declares the operations of RDS. */
public final class RdsOperations {
    private RdsOperations() {}

    public static ServiceApi declare(NodeContext node, TaskCommands commands, @Nullable String dnsDomain) {
        var service = ServiceApi.regional(
                        node, Api.query("rds", "2014-10-31", "http://rds.amazonaws.com/doc/2014-10-31/"))
                .rejectsWith(INVALID);
        instances(service, new DatabaseApi(INSTANCES, SNAPSHOTS, dnsDomain));
        clusters(service, new DatabaseApi(CLUSTERS, CLUSTER_SNAPSHOTS, dnsDomain));
        groups(service);
        new SnapshotApi(SNAPSHOTS, INSTANCES)
                .declare(
                        service,
                        CreateDbSnapshotRequest.class,
                        DescribeDbSnapshotsRequest.class,
                        DescribeDbSnapshotAttributesRequest.class,
                        DeleteDbSnapshotRequest.class);
        new SnapshotApi(CLUSTER_SNAPSHOTS, CLUSTERS)
                .declare(
                        service,
                        CreateDbClusterSnapshotRequest.class,
                        DescribeDbClusterSnapshotsRequest.class,
                        DescribeDbClusterSnapshotAttributesRequest.class,
                        DeleteDbClusterSnapshotRequest.class);
        new LogApi(commands).declare(service);
        service.read(DescribeDbEngineVersionsRequest.class, (_, request) -> versions(request))
                .withoutEffect("Filters", "IncludeAll", "ListSupportedCharacterSets", "ListSupportedTimezones");
        service.tagOperations(
                        AddTagsToResourceRequest.class,
                        RemoveTagsFromResourceRequest.class,
                        ListTagsForResourceRequest.class,
                        RdsResources.ALL.toArray(ApiResource<?>[]::new))
                .getLast()
                .withoutEffect("Filters");
        service.operations().forEach(RdsConditions::addRequestTags);
        return service;
    }

    private static void instances(ServiceApi service, DatabaseApi api) {
        var instance = INSTANCES.resource();
        configures(service.write(CreateDbInstanceRequest.class, api::create)
                .creates(instance)
                .on(CLUSTERS.resource())
                .sensitive("MasterUserPassword", "TdeCredentialPassword"));
        configures(service.write(RestoreDbInstanceFromDbSnapshotRequest.class, api::restore)
                .creates(instance)
                .on(SNAPSHOTS.resource())
                .sensitive("TdeCredentialPassword"));
        var restores = new PointInTimeApi(
                new DatabaseApi(
                        RdsResources.instancesNamedBy("TargetDBInstanceIdentifier"), SNAPSHOTS, api.dnsDomain()),
                INSTANCES);
        configures(service.write(RestoreDbInstanceToPointInTimeRequest.class, restores::restore)
                .creates(instance, request -> Objects.toString(request.targetDBInstanceIdentifier(), "*"))
                .on(instance, restores::sourceName)
                .sensitive("TdeCredentialPassword"));
        configures(service.write(ModifyDbInstanceRequest.class, api::modify)
                .on(instance)
                .sensitive("MasterUserPassword", "TdeCredentialPassword"));
        service.read(DescribeDbInstancesRequest.class, api::describe).on(instance);
        service.write(StopDbInstanceRequest.class, api::stop).on(instance).rejects("DBSnapshotIdentifier");
        service.write(StartDbInstanceRequest.class, api::start).on(instance);
        service.write(RebootDbInstanceRequest.class, api::reboot).on(instance);
        service.write(DeleteDbInstanceRequest.class, api::delete).on(instance);
    }

    private static void clusters(ServiceApi service, DatabaseApi api) {
        var cluster = CLUSTERS.resource();
        var restores = new PointInTimeApi(api, CLUSTERS);
        for (Operation<?> each : List.of(
                service.write(CreateDbClusterRequest.class, api::create)
                        .creates(cluster)
                        .sensitive("MasterUserPassword", "PreSignedUrl"),
                service.write(RestoreDbClusterFromSnapshotRequest.class, api::restore)
                        .creates(cluster)
                        .on(CLUSTER_SNAPSHOTS.resource(), "SnapshotIdentifier"),
                service.write(RestoreDbClusterToPointInTimeRequest.class, restores::restore)
                        .creates(cluster)
                        .on(cluster, restores::sourceName)
                        .withoutEffectBecause("a clone is a full copy", "RestoreType"),
                service.write(ModifyDbClusterRequest.class, api::modify)
                        .on(cluster)
                        .sensitive("MasterUserPassword"))) {
            configures(each);
            ServerRequests.only(each, "EngineMode", "provisioned");
            ServerRequests.only(each, "BacktrackWindow", "0");
        }
        service.read(DescribeDbClustersRequest.class, api::describe).on(cluster).withoutEffect("IncludeShared");
        service.write(StopDbClusterRequest.class, api::stop).on(cluster);
        service.write(StartDbClusterRequest.class, api::start).on(cluster);
        service.write(FailoverDbClusterRequest.class, api::failOver).on(cluster);
        service.write(DeleteDbClusterRequest.class, api::delete).on(cluster);
        // Terraform reads this for each cluster.
        service.read(
                        DescribeGlobalClustersRequest.class,
                        (_, request) -> RowKind.page(request, "GlobalClusters", List.of(), null))
                .permissions((scope, _) ->
                        List.of(scope.on("arn:aws:rds::" + scope.region().account() + ":global-cluster:*")))
                .rejects("GlobalClusterIdentifier", "Marker")
                .withoutEffect("Filters", "MaxRecords");
    }

    private static void configures(Operation<?> operation) {
        boolean ofCluster = operation.name().contains("Cluster");
        operation
                .on((ofCluster ? CLUSTER_PARAMETER_GROUPS : PARAMETER_GROUPS)
                        .kind()
                        .resource())
                .on(OPTION_GROUPS.resource())
                .passesRoles("rds.amazonaws.com");
        if (!operation.name().startsWith("Modify")) {
            operation.on(SUBNET_GROUPS.kind().resource());
        }
        if (operation.name().startsWith("Create")) {
            ServerRequests.encryptedBy(operation, "StorageEncrypted");
        }
        if (operation.name().matches("Create.*|RestoreDBCluster.*")) {
            KeyMembers.onlyManaged(operation, "KmsKeyId");
        }
        if (!operation.name().startsWith("RestoreDBInstance")) {
            operation.rejectsIf("MonitoringInterval", "0", (_, request) -> monitoringViolation(request));
        }
        RdsConditions.addSettings(operation);
        ServerRequests.only(operation.otherMembers(DatabaseSettings.MEMBERS), "NetworkType", "IPV4");
    }

    private static @Nullable String monitoringViolation(SdkPojo request) {
        return RequestMembers.valueOf(request, "MonitoringInterval") instanceof Integer seconds && seconds > 0
                ? "Gantry does not deliver the metrics of Enhanced Monitoring. Set MonitoringInterval to 0."
                : null;
    }

    private static void groups(ServiceApi service) {
        SUBNET_GROUPS.declare(
                service,
                CreateDbSubnetGroupRequest.class,
                DescribeDbSubnetGroupsRequest.class,
                ModifyDbSubnetGroupRequest.class,
                DeleteDbSubnetGroupRequest.class);
        PARAMETER_GROUPS.declareGroups(
                service,
                CreateDbParameterGroupRequest.class,
                DescribeDbParameterGroupsRequest.class,
                DeleteDbParameterGroupRequest.class);
        PARAMETER_GROUPS.declareParameters(
                service,
                DescribeDbParametersRequest.class,
                ModifyDbParameterGroupRequest.class,
                ResetDbParameterGroupRequest.class);
        CLUSTER_PARAMETER_GROUPS.declareGroups(
                service,
                CreateDbClusterParameterGroupRequest.class,
                DescribeDbClusterParameterGroupsRequest.class,
                DeleteDbClusterParameterGroupRequest.class);
        CLUSTER_PARAMETER_GROUPS.declareParameters(
                service,
                DescribeDbClusterParametersRequest.class,
                ModifyDbClusterParameterGroupRequest.class,
                ResetDbClusterParameterGroupRequest.class);
        OptionGroupApi.declare(service);
    }

    /** Lists the major versions, and any minor version of one that is asked for. */
    private static SdkPojo versions(DescribeDbEngineVersionsRequest request) {
        String asked = RequestMembers.text(request, "EngineVersion");
        var page = RowKind.PAGING.page(
                request,
                Stream.of(RdsEngine.values())
                        .filter(engine ->
                                request.engine() == null || engine.id().equals(request.engine()))
                        .flatMap(engine -> engine.program().versions().stream()
                                .filter(major -> isRequested(request, asked, engine, major))
                                .map(major -> engineVersion(asked, engine, major)))
                        .filter(each -> request.dbParameterGroupFamily() == null
                                || request.dbParameterGroupFamily().equals(each.dbParameterGroupFamily())),
                DBEngineVersion::dbParameterGroupFamily);
        return RowKind.page(request, "DBEngineVersions", page.rows(), page.nextToken());
    }

    private static boolean isRequested(
            DescribeDbEngineVersionsRequest request, String asked, RdsEngine engine, String major) {
        return asked.isEmpty()
                ? (!Boolean.TRUE.equals(request.defaultOnly()) || major.equals(engine.defaultVersion()))
                : major.equals(engine.program().majorOf(asked));
    }

    private static DBEngineVersion engineVersion(String asked, RdsEngine engine, String major) {
        return DBEngineVersion.builder()
                .engine(engine.id())
                .engineVersion(asked.isEmpty() ? major : asked)
                .majorEngineVersion(major)
                .dbParameterGroupFamily(engine.id() + major)
                .status(ServerView.AVAILABLE)
                .exportableLogTypes(engine.logName())
                .build();
    }
}
