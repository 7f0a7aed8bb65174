package io.gantry.launcher.export;

import java.util.stream.Collectors;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.elasticache.ElastiCacheClient;
import software.amazon.awssdk.services.elasticache.model.CacheCluster;
import software.amazon.awssdk.services.rds.RdsClient;

/** Names the databases and caches that an exported cluster may use. A new one would lack their data. */
final class DataStores {
    private DataStores() {}

    /** They count if their VPC is exported, or if a task definition has their address. */
    static void omit(Clients clients, Graph graph) {
        String text = graph.resources().stream()
                .map(resource -> resource.properties().toString())
                .collect(Collectors.joining());
        try (RdsClient rds = clients.of(RdsClient.builder());
                ElastiCacheClient caches = clients.of(ElastiCacheClient.builder())) {
            rds.describeDBInstancesPaginator().dbInstances().stream()
                    .filter(each -> graph.find(Kind.VPC, each.dbSubnetGroup().vpcId()) != null
                            || (each.endpoint() != null
                                    && text.contains(each.endpoint().address())))
                    .forEach(each -> graph.omit("DB instance " + each.dbInstanceIdentifier()));
            caches.describeCacheClustersPaginator(r -> r.showCacheNodeInfo(true)).cacheClusters().stream()
                    .filter(each -> text.contains(
                                    each.cacheNodes().getFirst().endpoint().address())
                            || graph.find(Kind.VPC, vpcId(caches, each)) != null)
                    .forEach(each -> graph.omit("cache " + each.cacheClusterId()));
        } catch (AwsServiceException denied) {
            graph.omit("any databases and caches; listing them failed: "
                    + denied.awsErrorDetails().errorMessage());
        }
    }

    private static String vpcId(ElastiCacheClient caches, CacheCluster cache) {
        return caches.describeCacheSubnetGroups(r -> r.cacheSubnetGroupName(cache.cacheSubnetGroupName()))
                .cacheSubnetGroups()
                .getFirst()
                .vpcId();
    }
}
