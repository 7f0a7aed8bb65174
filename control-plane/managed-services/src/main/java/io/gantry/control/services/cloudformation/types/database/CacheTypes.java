package io.gantry.control.services.cloudformation.types.database;

import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceException;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import io.gantry.control.services.elasticache.core.CacheState;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.services.elasticache.model.ElastiCacheRequest;

/** Cache clusters and replication groups. */
public final class CacheTypes {
    private CacheTypes() {}

    public static List<ResourceHandler> all() {

        return List.of(cluster(), replicationGroup());
    }

    private static ResourceHandler cluster() {
        var calls = new Calls(
                ElastiCacheRequest.class,
                "CacheCluster",
                "CacheClusterId",
                CacheState.CLUSTER_TYPE,
                "CacheClusterNotFound");
        Map<String, String> attributes = Map.of(
                "RedisEndpoint.Address",
                "CacheNodes.Endpoint.Address",
                "RedisEndpoint.Port",
                "CacheNodes.Endpoint.Port");
        return cache(calls, attributes)
                .lowerCaseName("ClusterName", 50)
                .properties("VpcSecurityGroupIds")
                .replacedBy("TransitEncryptionEnabled")
                .normalize(properties -> properties
                        .renamed("ClusterName", "CacheClusterId")
                        .renamed("VpcSecurityGroupIds", "SecurityGroupIds"))
                .build();
    }

    private static ResourceHandler replicationGroup() {
        String primary = "NodeGroups.PrimaryEndpoint.";
        var calls = new Calls(
                ElastiCacheRequest.class,
                "ReplicationGroup",
                "ReplicationGroupId",
                CacheState.GROUP_TYPE,
                "ReplicationGroupNotFoundFault");
        Map<String, String> attributes = Map.of(
                "PrimaryEndPoint.Address",
                primary + "Address",
                "PrimaryEndPoint.Port",
                primary + "Port",
                "ReaderEndPoint.Address",
                primary + "Address",
                "ReaderEndPoint.Port",
                primary + "Port");
        return cache(calls, attributes).lowerCaseName("ReplicationGroupId", 40).build();
    }

    private static ResourceHandler.Builder cache(Calls calls, Map<String, String> attributes) {
        return calls.serverType("AWS::ElastiCache::" + calls.noun())
                .attributes(attributes.keySet().toArray(String[]::new))
                .configure(context -> {
                    if (context.isUpdate()) {
                        modify(context, calls);
                    }
                    calls.updateTags(context);
                    Calls.setAttributes(context, calls.describe(context), attributes);
                })
                .stable(context -> Calls.isAvailable(calls.describe(context)));
    }

    private static void modify(ResourceContext context, Calls calls) {
        // No operation here takes these after the creation.
        Map.of("NumCacheClusters", "1", "NumNodeGroups", "1").forEach((name, only) -> {
            if (!context.properties().text(name, only).equals(only)) {
                throw new ResourceException("Gantry supports only " + name + "=1.");
            }
        });
        Calls.rejectChanges(context, "UserGroupIds", "NodeGroupConfiguration");
        Properties changes = context.changes(Map.of("SecurityGroupIds", List.of(), "TransitEncryptionEnabled", false));
        calls.call(
                context,
                "Modify%s",
                context.changed("AuthToken")
                        ? changes.with("AuthTokenUpdateStrategy", changes.has("AuthToken") ? "SET" : "DELETE")
                        : changes);
    }
}
