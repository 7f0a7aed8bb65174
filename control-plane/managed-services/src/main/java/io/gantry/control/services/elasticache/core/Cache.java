package io.gantry.control.services.elasticache.core;

import io.gantry.control.services.engines.core.Intent;
import io.gantry.control.services.engines.core.Passwords;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.elasticache.model.CreateReplicationGroupRequest;

/**
 * A cache cluster, or a replication group. A group has a second row for its one member, which holds only that member's
 * name and tags.
 *
 * @param settings also those of a cluster; without token and tags
 * @param host its DNS name
 * @param passwords the master password has one accepted token in each line; an empty line stands for none
 * @param group the name of a member's replication group; else null
 */
public record Cache(
        String serverId,
        CreateReplicationGroupRequest settings,
        String host,
        Passwords passwords,
        boolean hasToken,
        Intent intent,
        @Nullable String group) {
    public Cache with(Intent next) {
        return new Cache(serverId, settings, host, passwords, hasToken, next, group);
    }
}
