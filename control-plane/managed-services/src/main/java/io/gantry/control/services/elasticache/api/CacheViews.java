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
import java.util.List;
import org.jspecify.annotations.Nullable;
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
        Resource<Cache> holder = CacheState.holder(scope.state(), row);
        Cache cache = holder.model();
        var settings = cache.settings().toBuilder()
                .transitEncryptionMode(cache.settings().transitEncryptionEnabled() ? "required" : null)
                .snapshotWindow(cache.snapshotWindow())
                .build();
        ServerView server = CacheState.server(scope.state(), row);
        List<NodeGroupMember> members = members(server, holder);
        Instant created = Instant.ofEpochMilli(row.createdAtMillis());
        String status = server.status()
                .replace("rebooting", CacheState.isGroup(row) ? "modifying" : "rebooting cluster nodes")
                .replace(
                        "failed",
                        !server.isRestoring()
                                ? "failed"
                                : CacheState.isGroup(row) ? "create-failed" : "restore-failed");
        if (CacheState.isGroup(row)) {
            return group(scope, row, settings, status, members);
        }
        String cluster = RowIds.name(row);
        NodeGroupMember member = members.stream()
                .filter(each -> each.cacheClusterId().equals(cluster))
                .findAny()
                .orElse(members.getFirst());
        String zone = member.preferredAvailabilityZone();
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
                        .endpoint(member.readEndpoint())
                        .customerAvailabilityZone(zone)
                        .parameterGroupStatus(applied)
                        .build())
                .build();
    }

    /** The endpoint of a member is that of its current role. */
    private static List<NodeGroupMember> members(ServerView server, Resource<Cache> row) {
        Cache cache = row.model();
        int primary = CacheState.primaryNode(server.state(), cache);
        List<String> zones = cache.settings().preferredCacheClusterAZs().isEmpty()
                ? server.spec().network().subnets().stream()
                        .map(id -> SubnetGroupApi.zoneOf(server.state(), id))
                        .toList()
                : cache.settings().preferredCacheClusterAZs();
        return cache.nodeNumbers().stream()
                .map(node -> NodeGroupMember.builder()
                        .readEndpoint(endpoint(cache, node == primary ? cache.host() : cache.readerHost()))
                        .preferredAvailabilityZone(zones.isEmpty() ? "" : zones.get((node - 1) % zones.size()))
                        .cacheClusterId(CacheState.clusterName(row, node))
                        .cacheNodeId(CacheState.NODE_ID)
                        .currentRole(node == primary ? "primary" : "replica")
                        .build())
                .toList();
    }

    private static Endpoint endpoint(Cache cache, String host) {
        return Endpoint.builder().address(host).port(cache.settings().port()).build();
    }

    private static String switchStatus(@Nullable Boolean enabled) {
        return Boolean.TRUE.equals(enabled) ? "enabled" : "disabled";
    }

    private static ReplicationGroup group(
            Scope scope,
            Resource<Cache> row,
            CreateReplicationGroupRequest settings,
            String status,
            List<NodeGroupMember> members) {
        Cache cache = row.model();
        return ModelCopy.into(ReplicationGroup.builder(), settings)
                .replicationGroupId(RowIds.name(row))
                .arn(CacheResources.GROUPS.resource().arn(scope, row))
                .description(settings.replicationGroupDescription())
                .status(status)
                .replicationGroupCreateTime(Instant.ofEpochMilli(row.createdAtMillis()))
                .memberClusters(
                        members.stream().map(NodeGroupMember::cacheClusterId).toList())
                .automaticFailover(switchStatus(settings.automaticFailoverEnabled()))
                .multiAZ(switchStatus(settings.multiAZEnabled()))
                .snapshottingClusterId(
                        settings.snapshotRetentionLimit() > 0 ? CacheState.primaryName(scope.state(), row) : null)
                .clusterEnabled(false)
                .clusterMode("disabled")
                .dataTiering("disabled")
                .authTokenEnabled(row.model().hasToken())
                .pendingModifiedValues(_ -> {})
                .nodeGroups(NodeGroup.builder()
                        .nodeGroupId(CacheState.NODE_ID)
                        .status(status)
                        .primaryEndpoint(endpoint(cache, cache.host()))
                        .readerEndpoint(endpoint(cache, cache.readerHost()))
                        .nodeGroupMembers(members)
                        .build())
                .build();
    }
}
