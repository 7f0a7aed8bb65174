package io.gantry.control.services.elasticache.api;

import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.Scope;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.elasticache.core.Cache;
import io.gantry.control.services.elasticache.core.CacheState;
import io.gantry.control.services.engines.api.SubnetGroupApi;
import io.gantry.control.services.engines.core.RowIds;
import io.gantry.control.services.engines.core.ServerView;
import java.time.Instant;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.elasticache.model.CacheCluster;
import software.amazon.awssdk.services.elasticache.model.CacheNode;
import software.amazon.awssdk.services.elasticache.model.CreateReplicationGroupRequest;
import software.amazon.awssdk.services.elasticache.model.Endpoint;
import software.amazon.awssdk.services.elasticache.model.NodeGroup;
import software.amazon.awssdk.services.elasticache.model.NodeGroupMember;
import software.amazon.awssdk.services.elasticache.model.ReplicationGroup;
import software.amazon.awssdk.services.elasticache.model.SecurityGroupMembership;

/** Describes cache clusters and replication groups. */
final class CacheViews {
    private CacheViews() {}

    static SdkPojo of(Scope scope, Resource<Cache> row) {
        Cache cache = CacheState.holder(scope.state(), row).model();
        var settings = cache.settings().toBuilder()
                .transitEncryptionMode(cache.settings().transitEncryptionEnabled() ? "required" : null)
                .build();
        ServerView server = CacheState.server(scope.state(), row);
        Endpoint endpoint =
                Endpoint.builder().address(cache.host()).port(settings.port()).build();
        String zone = Stream.concat(
                        settings.preferredCacheClusterAZs().stream(),
                        server.spec().network().subnets().stream().map(id -> SubnetGroupApi.zoneOf(scope.state(), id)))
                .findFirst()
                .orElse("");
        Instant created = Instant.ofEpochMilli(row.createdAtMillis());
        String cluster = CacheState.clusterName(row);
        String status =
                server.status().replace("rebooting", CacheState.isGroup(row) ? "modifying" : "rebooting cluster nodes");
        if (CacheState.isGroup(row)) {
            return group(
                    scope,
                    row,
                    settings,
                    status,
                    NodeGroupMember.builder()
                            .readEndpoint(endpoint)
                            .preferredAvailabilityZone(zone)
                            .cacheClusterId(cluster)
                            .cacheNodeId(CacheState.NODE_ID)
                            .currentRole("primary")
                            .build());
        }
        String applied = server.server().status().pendingRestart() ? "pending-reboot" : "in-sync";
        return ModelCopy.into(CacheCluster.builder(), settings)
                .cacheClusterId(cluster)
                .replicationGroupId(row.model().group())
                .arn(CacheResources.CLUSTERS.resource().arn(scope, row))
                .cacheClusterStatus(status)
                .cacheClusterCreateTime(created)
                .numCacheNodes(1)
                .preferredAvailabilityZone(zone)
                .authTokenEnabled(cache.hasToken())
                .pendingModifiedValues(_ -> {})
                .cacheParameterGroup(group -> group.cacheParameterGroupName(settings.cacheParameterGroupName())
                        .parameterApplyStatus(applied))
                .securityGroups(settings.securityGroupIds().stream()
                        .map(id -> SecurityGroupMembership.builder()
                                .securityGroupId(id)
                                .status("active")
                                .build())
                        .toList())
                .cacheNodes(CacheNode.builder()
                        .cacheNodeId(CacheState.NODE_ID)
                        .cacheNodeStatus(status)
                        .cacheNodeCreateTime(created)
                        .endpoint(endpoint)
                        .customerAvailabilityZone(zone)
                        .parameterGroupStatus(applied)
                        .build())
                .build();
    }

    private static ReplicationGroup group(
            Scope scope,
            Resource<Cache> row,
            CreateReplicationGroupRequest settings,
            String status,
            NodeGroupMember member) {
        Endpoint endpoint = member.readEndpoint();
        return ModelCopy.into(ReplicationGroup.builder(), settings)
                .replicationGroupId(RowIds.name(row))
                .arn(CacheResources.GROUPS.resource().arn(scope, row))
                .description(settings.replicationGroupDescription())
                .status(status)
                .replicationGroupCreateTime(Instant.ofEpochMilli(row.createdAtMillis()))
                .memberClusters(member.cacheClusterId())
                .automaticFailover("disabled")
                .multiAZ("disabled")
                .clusterEnabled(false)
                .clusterMode("disabled")
                .dataTiering("disabled")
                .authTokenEnabled(row.model().hasToken())
                .pendingModifiedValues(_ -> {})
                .nodeGroups(NodeGroup.builder()
                        .nodeGroupId(CacheState.NODE_ID)
                        .status(status)
                        .primaryEndpoint(endpoint)
                        .readerEndpoint(endpoint)
                        .nodeGroupMembers(member)
                        .build())
                .build();
    }
}
