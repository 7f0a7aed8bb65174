package io.gantry.control.services.elasticache.core;

import io.gantry.control.services.engines.core.Intent;
import io.gantry.control.services.engines.core.Passwords;
import io.gantry.control.services.engines.core.ServerSpec;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.elasticache.model.CreateReplicationGroupRequest;

/**
 * A cache cluster, or a replication group. A group has a further row for each member, which holds only that member's
 * name and tags.
 *
 * @param settings also those of a cluster; without token and tags
 * @param host its DNS name
 * @param passwords the master password has one accepted token in each line; an empty line stands for none
 * @param group the name of a member's replication group; else null
 * @param nodes null for a cluster, and for a group of feature level 3 that has never had replicas
 * @param restoredFrom the volume snapshot that filled it; null for none
 * @param finalSnapshot the id of the snapshot that precedes its deletion; null for none
 */
public record Cache(
        String serverId,
        CreateReplicationGroupRequest settings,
        String host,
        Passwords passwords,
        boolean hasToken,
        Intent intent,
        @Nullable String group,
        ServerSpec.@Nullable Nodes nodes,
        @Nullable String restoredFrom,
        @Nullable String finalSnapshot) {
    public static final String DEFAULT_SNAPSHOT_WINDOW = "03:00-04:00";

    public Cache with(Intent next) {
        return new Cache(
                serverId, settings, host, passwords, hasToken, next, group, nodes, restoredFrom, finalSnapshot);
    }

    public Cache with(ServerSpec.Nodes next) {
        return new Cache(
                serverId, settings, host, passwords, hasToken, intent, group, next, restoredFrom, finalSnapshot);
    }

    public Cache deleted(@Nullable String snapshot) {
        return new Cache(
                serverId,
                settings,
                host,
                passwords,
                hasToken,
                intent.deleted(snapshot != null),
                group,
                nodes,
                restoredFrom,
                snapshot);
    }

    public List<Integer> nodeNumbers() {
        return nodes == null ? List.of(1) : nodes.numbers();
    }

    /** The DNS name for reads. */
    public String readerHost() {
        return nodes == null ? host : host.replaceFirst("\\.ng\\.", ".ng-ro.");
    }

    public String snapshotWindow() {
        return Objects.requireNonNullElse(settings.snapshotWindow(), DEFAULT_SNAPSHOT_WINDOW);
    }
}
