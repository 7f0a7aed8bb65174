package io.gantry.control.services.cloudformation.types.database;

import io.gantry.control.aws.RequestMembers;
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
                "NodeGroups.ReaderEndpoint.Address",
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
                .stable(context -> Calls.isAvailable(context, calls.describe(context)))
                .delete(context -> delete(context, calls), calls.notFound());
    }

    private static void delete(ResourceContext context, Calls calls) {
        if (!RequestMembers.text(calls.describe(context), "CacheClusterStatus", "Status")
                .equals("deleting")) {
            calls.call(
                    context,
                    "Delete%s",
                    context.keepsSnapshot()
                            ? Properties.EMPTY.with("FinalSnapshotIdentifier", context.generatedName(200) + "-snapshot")
                            : Properties.EMPTY);
        }
    }

    /** Changes the number of nodes, if that goes in the direction of an operation. */
    private static void resize(ResourceContext context, Calls calls, String operation, int direction) {
        if (!context.changed("NumCacheClusters") || context.properties().has("ReplicasPerNodeGroup")) {
            return;
        }
        int wanted = context.properties().json().path("NumCacheClusters").asInt(1);
        if (Integer.compare(
                        wanted,
                        RequestMembers.texts(calls.describe(context), "MemberClusters")
                                .size())
                == direction) {
            calls.call(
                    context,
                    operation,
                    Properties.EMPTY.with("NewReplicaCount", wanted - 1).with("ApplyImmediately", true));
        }
    }

    private static void modify(ResourceContext context, Calls calls) {
        // No operation here takes this after the creation.
        if (!context.properties().text("NumNodeGroups", "1").equals("1")) {
            throw new ResourceException("Gantry supports only NumNodeGroups=1.");
        }
        Calls.rejectChanges(context, "UserGroupIds", "NodeGroupConfiguration");
        Properties changes = context.changes(Map.of(
                "SecurityGroupIds",
                List.of(),
                "TransitEncryptionEnabled",
                false,
                "AutomaticFailoverEnabled",
                false,
                "MultiAZEnabled",
                false,
                "SnapshotRetentionLimit",
                0));
        // Automatic failover needs a replica at all times.
        resize(context, calls, "IncreaseReplicaCount", 1);
        calls.call(
                context,
                "Modify%s",
                context.changed("AuthToken")
                        ? changes.with("AuthTokenUpdateStrategy", changes.has("AuthToken") ? "SET" : "DELETE")
                        : changes);
        resize(context, calls, "DecreaseReplicaCount", -1);
    }
}
