package io.gantry.control.services.elasticache.core;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ec2.core.Ec2Ids;
import io.gantry.control.services.engines.core.RowIds;
import software.amazon.awssdk.services.elasticache.model.CreateReplicationGroupRequest;

/**
 * A snapshot of a cache.
 *
 * @param cluster the name of the cluster whose data it has
 * @param settings those of the cache when it was taken
 * @param ebsId the snapshot of the volume; that of a final snapshot starts once the server has stopped
 */
public record CacheSnapshot(
        boolean automated, String cluster, CreateReplicationGroupRequest settings, String serverId, String ebsId) {
    /** The row of a snapshot that has not started. */
    public static Resource<CacheSnapshot> row(
            State state, Resource<Cache> source, boolean automated, String name, long nowMillis) {
        Cache cache = source.model();
        // The id derives from a ciphertext, so that no user can guess it.
        String ebsId = Ec2Ids.derive("snap", cache.passwords().admin() + name + nowMillis);
        return Resource.of(
                RowIds.of(CacheState.SNAPSHOT_TYPE, name),
                new CacheSnapshot(
                        automated, CacheState.primaryName(state, source), cache.settings(), cache.serverId(), ebsId));
    }
}
