package io.gantry.control.services.elasticache.api;

import static io.gantry.control.services.elasticache.api.CacheResources.CLUSTERS;
import static io.gantry.control.services.elasticache.api.CacheResources.GROUPS;
import static io.gantry.control.services.elasticache.api.CacheResources.PARAMETER_GROUPS;
import static io.gantry.control.services.elasticache.api.CacheResources.SUBNET_GROUPS;
import static io.gantry.control.services.engines.api.RowKind.INVALID;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.tls.NodeTls;
import io.gantry.control.services.engines.api.ServerRequests;
import io.gantry.control.services.kms.api.KeyMembers;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.elasticache.model.AddTagsToResourceRequest;
import software.amazon.awssdk.services.elasticache.model.CreateCacheClusterRequest;
import software.amazon.awssdk.services.elasticache.model.CreateCacheParameterGroupRequest;
import software.amazon.awssdk.services.elasticache.model.CreateCacheSubnetGroupRequest;
import software.amazon.awssdk.services.elasticache.model.CreateReplicationGroupRequest;
import software.amazon.awssdk.services.elasticache.model.DeleteCacheClusterRequest;
import software.amazon.awssdk.services.elasticache.model.DeleteCacheParameterGroupRequest;
import software.amazon.awssdk.services.elasticache.model.DeleteCacheSubnetGroupRequest;
import software.amazon.awssdk.services.elasticache.model.DeleteReplicationGroupRequest;
import software.amazon.awssdk.services.elasticache.model.DescribeCacheClustersRequest;
import software.amazon.awssdk.services.elasticache.model.DescribeCacheParameterGroupsRequest;
import software.amazon.awssdk.services.elasticache.model.DescribeCacheParametersRequest;
import software.amazon.awssdk.services.elasticache.model.DescribeCacheSubnetGroupsRequest;
import software.amazon.awssdk.services.elasticache.model.DescribeReplicationGroupsRequest;
import software.amazon.awssdk.services.elasticache.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.elasticache.model.ModifyCacheClusterRequest;
import software.amazon.awssdk.services.elasticache.model.ModifyCacheParameterGroupRequest;
import software.amazon.awssdk.services.elasticache.model.ModifyCacheSubnetGroupRequest;
import software.amazon.awssdk.services.elasticache.model.ModifyReplicationGroupRequest;
import software.amazon.awssdk.services.elasticache.model.RebootCacheClusterRequest;
import software.amazon.awssdk.services.elasticache.model.RemoveTagsFromResourceRequest;
import software.amazon.awssdk.services.elasticache.model.ResetCacheParameterGroupRequest;

/** Declares the operations of ElastiCache. */
public final class CacheOperations {
    private CacheOperations() {}

    public static ServiceApi declare(NodeContext node, NodeTls tls, @Nullable String dnsDomain) {
        var service = ServiceApi.regional(
                        node,
                        Api.query("elasticache", "2015-02-02", "http://elasticache.amazonaws.com/doc/2015-02-02/"))
                .rejectsWith(INVALID);
        var replicas = new ReplicaApi(tls);
        clusters(service, new CacheApi(CLUSTERS, dnsDomain, replicas));
        groups(service, new CacheApi(GROUPS, dnsDomain, replicas));
        replicas.declare(service);
        CacheSnapshotApi.declare(service);
        CacheEvents.declare(service);
        SUBNET_GROUPS.declare(
                service,
                CreateCacheSubnetGroupRequest.class,
                DescribeCacheSubnetGroupsRequest.class,
                ModifyCacheSubnetGroupRequest.class,
                DeleteCacheSubnetGroupRequest.class);
        PARAMETER_GROUPS.declareGroups(
                service,
                CreateCacheParameterGroupRequest.class,
                DescribeCacheParameterGroupsRequest.class,
                DeleteCacheParameterGroupRequest.class);
        PARAMETER_GROUPS.declareParameters(
                service,
                DescribeCacheParametersRequest.class,
                ModifyCacheParameterGroupRequest.class,
                ResetCacheParameterGroupRequest.class);
        service.tagOperations(
                AddTagsToResourceRequest.class,
                RemoveTagsFromResourceRequest.class,
                ListTagsForResourceRequest.class,
                CLUSTERS.resource(),
                GROUPS.resource(),
                CacheResources.SNAPSHOTS.resource(),
                SUBNET_GROUPS.kind().resource(),
                PARAMETER_GROUPS.kind().resource());
        return service;
    }

    private static void clusters(ServiceApi service, CacheApi api) {
        var cluster = CLUSTERS.resource();
        configures(
                service.write(CreateCacheClusterRequest.class, api::create)
                        .creates(cluster)
                        .rejects("ReplicationGroupId"),
                "NumCacheNodes=1 NetworkType=ipv4");
        configures(service.write(ModifyCacheClusterRequest.class, api::modify).on(cluster), "NumCacheNodes=1");
        service.read(DescribeCacheClustersRequest.class, CacheOperations::describeClusters)
                .on(cluster)
                .withoutEffect("ShowCacheNodeInfo");
        service.write(RebootCacheClusterRequest.class, api::reboot).on(cluster);
        service.write(DeleteCacheClusterRequest.class, api::delete)
                .on(cluster)
                .on(CacheResources.SNAPSHOTS.resource(), "FinalSnapshotIdentifier");
    }

    private static SdkPojo describeClusters(RequestContext context, DescribeCacheClustersRequest request) {
        return CLUSTERS.describe(
                context,
                request,
                row -> row.model().group() == null
                        || !Boolean.TRUE.equals(request.showCacheClustersNotInReplicationGroups()),
                row -> CacheViews.of(context.scope(), row));
    }

    private static void groups(ServiceApi service, CacheApi api) {
        var group = GROUPS.resource();
        String modes = "ClusterMode=disabled TransitEncryptionMode=required";
        configures(
                KeyMembers.onlyManaged(
                                ServerRequests.encryptedBy(
                                        service.write(CreateReplicationGroupRequest.class, api::create),
                                        "AtRestEncryptionEnabled"),
                                "KmsKeyId")
                        .creates(group),
                modes + " NumNodeGroups=1 NetworkType=ipv4");
        configures(
                service.write(ModifyReplicationGroupRequest.class, api::modify).on(group), modes);
        service.read(
                        DescribeReplicationGroupsRequest.class,
                        (context, request) -> GROUPS.describe(
                                context, request, _ -> true, row -> CacheViews.of(context.scope(), row)))
                .on(group);
        service.write(DeleteReplicationGroupRequest.class, api::delete)
                .on(group)
                .on(CacheResources.SNAPSHOTS.resource(), "FinalSnapshotIdentifier")
                .rejects("RetainPrimaryCluster");
    }

    private static @Nullable String logViolation(SdkPojo request) {
        return RequestMembers.structures(request, "LogDeliveryConfigurations").stream()
                        .allMatch(each -> Objects.equals(RequestMembers.valueOf(each, "Enabled"), false))
                ? null
                : "Gantry does not deliver the logs of a cache. Remove LogDeliveryConfigurations.";
    }

    /** Takes the members that can have only one value, as {@code NAME=VALUE} with spaces between. */
    private static void configures(Operation<?> operation, String fixed) {
        operation
                .otherMembers(CacheApi.MEMBERS)
                .sensitive("AuthToken")
                .rejectsIf("LogDeliveryConfigurations", "disabled ones", (_, request) -> logViolation(request))
                .on(PARAMETER_GROUPS.kind().resource());
        if (operation.name().startsWith("Create")) {
            operation.on(SUBNET_GROUPS.kind().resource()).on(CacheResources.SNAPSHOTS.resource());
        }
        for (String each : (fixed + " IpDiscovery=ipv4").split(" ", -1)) {
            String[] parts = each.split("=", 2);
            ServerRequests.only(operation, parts[0], parts[1]);
        }
    }
}
