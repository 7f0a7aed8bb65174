package io.gantry.control.contract.services;

import io.gantry.control.contract.Instance;
import io.gantry.control.contract.ResourceContract;
import io.gantry.control.contract.ServiceContract;
import io.gantry.control.services.elasticache.TestCaches;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.elasticache.ElastiCacheClient;
import software.amazon.awssdk.services.elasticache.model.ParameterNameValue;
import software.amazon.awssdk.services.elasticache.model.Tag;

final class ElastiCacheContract extends ServiceContract<ElastiCacheClient> {
    private static final List<ParameterNameValue> PARAMETERS = Stream.of("timeout", "databases", "tcp-keepalive")
            .map(name -> ParameterNameValue.builder()
                    .parameterName(name)
                    .parameterValue("100")
                    .build())
            .toList();

    private List<String> subnetIds;
    private final ResourceContract<ElastiCacheClient> cluster = tagged(
                    "cluster",
                    (c, name) -> c.createCacheCluster(r -> r.cacheClusterId(name)
                            .engine("valkey")
                            .cacheNodeType("cache.t3.micro")
                            .numCacheNodes(1)
                            .transitEncryptionEnabled(true)
                            .authToken(secret("the-first-auth-token"))
                            .tags(tagsOf(name))))
            .notFound("CacheClusterNotFound")
            .quota("elasticache.caches", "ClusterQuotaForCustomerExceeded")
            .delete((c, it) -> c.deleteCacheCluster(r -> r.cacheClusterId(it.name())))
            .deletionTakes(Duration.ofSeconds(6));
    private final ResourceContract<ElastiCacheClient> group = tagged(
                    "replicationgroup",
                    (c, name) -> c.createReplicationGroup(r -> r.replicationGroupId(name)
                            .engine("valkey")
                            .cacheNodeType("cache.t3.micro")
                            .replicationGroupDescription("d")
                            .transitEncryptionEnabled(true)
                            .authToken(secret("the-first-auth-token"))
                            .tags(tagsOf(name))))
            .notFound("ReplicationGroupNotFoundFault")
            .quota("elasticache.caches", "ClusterQuotaForCustomerExceeded")
            .delete((c, it) -> c.deleteReplicationGroup(r -> r.replicationGroupId(it.name())))
            .deletionTakes(Duration.ofSeconds(6));
    private final ResourceContract<ElastiCacheClient> snapshot = tagged("snapshot", (c, name) -> {
                group.get(0);
                TestCaches.makeAvailable(node());
                c.createSnapshot(r ->
                        r.snapshotName(name).replicationGroupId(group.name()).tags(tagsOf(name)));
            })
            .notFound("SnapshotNotFoundFault")
            .quota("elasticache.snapshots", "SnapshotQuotaExceededFault")
            .delete((c, it) -> c.deleteSnapshot(r -> r.snapshotName(it.name())));
    private final ResourceContract<ElastiCacheClient> subnets = tagged(
                    "subnetgroup",
                    (c, name) -> c.createCacheSubnetGroup(r -> r.cacheSubnetGroupName(name)
                            .cacheSubnetGroupDescription("d")
                            .subnetIds(this.subnetIds)
                            .tags(tagsOf(name))))
            .notFound("CacheSubnetGroupNotFoundFault")
            .quota("engines.subnetGroups", "CacheSubnetGroupQuotaExceeded")
            .delete((c, it) -> c.deleteCacheSubnetGroup(r -> r.cacheSubnetGroupName(it.name())));
    private final ResourceContract<ElastiCacheClient> parameters = tagged(
                    "parametergroup",
                    (c, name) -> c.createCacheParameterGroup(r -> r.cacheParameterGroupName(name)
                            .cacheParameterGroupFamily("valkey8")
                            .description("d")
                            .tags(tagsOf(name))))
            .notFound("CacheParameterGroupNotFound")
            .quota("engines.parameterGroups", "CacheParameterGroupQuotaExceeded")
            .delete((c, it) -> c.deleteCacheParameterGroup(r -> r.cacheParameterGroupName(it.name())));

    ElastiCacheContract() {
        super("elasticache", ElastiCacheClient.class);
        prepare(() -> subnetIds = client(Ec2Client.class).describeSubnets().subnets().stream()
                .map(each -> each.subnetId())
                .toList());
        read(c -> c.describeCacheClusters(_ -> {})).lists(cluster).on(arn("cluster:*"));
        read(c -> c.describeCacheClusters(r -> r.cacheClusterId(cluster.name())));
        write(c ->
                c.modifyCacheCluster(r -> r.cacheClusterId(cluster.name()).authToken(secret("the-second-auth-token"))));
        read(c -> c.describeReplicationGroups(_ -> {})).lists(group).on(arn("replicationgroup:*"));
        read(c -> c.describeReplicationGroups(r -> r.replicationGroupId(group.name())));
        write(c -> c.modifyReplicationGroup(
                r -> r.replicationGroupId(group.name()).authToken(secret("the-second-auth-token"))));
        write(c -> c.rebootCacheCluster(r -> r.cacheClusterId(cluster.name()).cacheNodeIdsToReboot("0001")));
        read(c -> c.describeSnapshots(_ -> {}))
                .lists(snapshot)
                .on(arn("snapshot:*"))
                .otherFilter("SnapshotSource", "system");
        read(c -> c.describeSnapshots(r -> r.snapshotName(snapshot.name())));
        configure("CreateSnapshot", each -> each.needs("elasticache:CreateSnapshot", group::arn));
        read(c -> {
                    // Without workers, each cache waits for a place.
                    cluster.get(0);
                    cluster.get(1);
                    group.get(0);
                    advance(Duration.ofSeconds(15));
                    c.describeEvents(_ -> {});
                })
                .on("*")
                .otherFilter("SourceType", "cache-cluster");
        replicas();
        groups();
    }

    private void replicas() {
        write(this::addReplica);
        write(c -> {
            addReplica(client());
            c.decreaseReplicaCount(
                    r -> r.replicationGroupId(group.name()).newReplicaCount(0).applyImmediately(true));
        });
        write(c -> {
            addReplica(client());
            client().modifyReplicationGroup(
                            r -> r.replicationGroupId(group.name()).automaticFailoverEnabled(true));
            TestCaches.makeAvailable(node());
            c.testFailover(r -> r.replicationGroupId(group.name()).nodeGroupId("0001"));
        });
    }

    private void addReplica(ElastiCacheClient c) {
        // The node has no certificate authority.
        client().modifyReplicationGroup(r -> r.replicationGroupId(group.name())
                .transitEncryptionEnabled(false)
                .authTokenUpdateStrategy("DELETE"));
        c.increaseReplicaCount(
                r -> r.replicationGroupId(group.name()).newReplicaCount(1).applyImmediately(true));
    }

    private void groups() {
        read(c -> c.describeCacheSubnetGroups(_ -> {})).lists(subnets).on(arn("subnetgroup:*"));
        read(c -> c.describeCacheSubnetGroups(r -> r.cacheSubnetGroupName(subnets.name())));
        write(c -> c.modifyCacheSubnetGroup(
                r -> r.cacheSubnetGroupName(subnets.name()).subnetIds(subnetIds.subList(0, 2))));
        read(c -> c.describeCacheParameterGroups(_ -> {})).lists(parameters).on(arn("parametergroup:*"));
        write(c -> c.modifyCacheParameterGroup(
                r -> r.cacheParameterGroupName(parameters.name()).parameterNameValues(PARAMETERS)));
        write(c -> {
            client().modifyCacheParameterGroup(
                            r -> r.cacheParameterGroupName(parameters.name()).parameterNameValues(PARAMETERS));
            c.resetCacheParameterGroup(
                    r -> r.cacheParameterGroupName(parameters.name()).resetAllParameters(true));
        });
        read(c -> {
                    client().modifyCacheParameterGroup(r ->
                            r.cacheParameterGroupName(parameters.name()).parameterNameValues(PARAMETERS));
                    c.describeCacheParameters(r -> r.cacheParameterGroupName(parameters.name()));
                })
                .otherFilter("Source", "system");
    }

    private List<Tag> tagsOf(String name) {
        return name.equals("new") ? tags(Tag::builder) : null;
    }

    /** Declares a resource with the example of its creation. */
    private ResourceContract<ElastiCacheClient> tagged(String type, BiConsumer<ElastiCacheClient, String> create) {
        ResourceContract<ElastiCacheClient> resource = resource("elasticache:" + type, n -> {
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
