package io.gantry.control.services.elasticache.core;

import io.gantry.common.check.Check;
import io.gantry.common.model.Resources;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.engines.core.Engine;
import io.gantry.control.services.engines.core.EngineState;
import io.gantry.control.services.engines.core.Roles;
import io.gantry.control.services.engines.core.RowIds;
import io.gantry.control.services.engines.core.Server;
import io.gantry.control.services.engines.core.ServerOwner;
import io.gantry.control.services.engines.core.ServerSnapshots;
import io.gantry.control.services.engines.core.ServerSpec;
import io.gantry.control.services.engines.core.ServerView;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Declares the state of ElastiCache, and derives the servers of caches. */
public final class CacheState implements ServerOwner {
    public static final String CLUSTER_TYPE = "elasticache:cluster";
    public static final String GROUP_TYPE = "elasticache:replicationgroup";
    public static final String SUBNET_GROUP_TYPE = "elasticache:subnetgroup";
    public static final String PARAMETER_GROUP_TYPE = "elasticache:parametergroup";
    public static final String SNAPSHOT_TYPE = "elasticache:snapshot";
    public static final String NODE_ID = "0001";

    public static final ResourceType<Cache> CACHES = ResourceType.of(
                    "elasticache.caches", Cache.class, "The cache", EngineState.DUPLICATE)
            .quota(80, "QuotaExceeded")
            .build();

    public static final ResourceType<CacheSnapshot> SNAPSHOTS = ResourceType.of(
                    "elasticache.snapshots", CacheSnapshot.class, "The snapshot", EngineState.DUPLICATE)
            .quota(4_000, "QuotaExceeded")
            .build();
    public static final ServerSnapshots<CacheSnapshot> SNAPSHOT_RULES =
            new ServerSnapshots<>(SNAPSHOTS, CacheSnapshot::ebsId, CacheSnapshot::serverId);

    /** The append-only file grows to twice the data, and is rewritten beside the old one. */
    private static final int DISK_PER_MEMORY = 3;

    public static void declare(Schema.Builder schema) {
        CACHES.declare(schema);
        SNAPSHOTS.declare(schema);
    }

    public static boolean isGroup(Resource<Cache> row) {
        return row.id().startsWith(GROUP_TYPE);
    }

    /** The name of a cluster, or of a group's member. */
    public static String clusterName(Resource<Cache> row, int node) {
        return RowIds.name(row) + (isGroup(row) ? "-%03d".formatted(node) : "");
    }

    /** The number of the node that is the primary. */
    public static int primaryNode(View view, Cache cache) {
        Resource<Server> server = EngineState.SERVERS.find(view, cache.serverId());
        Roles roles = server == null ? Roles.FIRST : server.model().roles();
        int node = roles.nodeOf(roles.primary());
        return cache.nodeNumbers().contains(node) ? node : cache.nodeNumbers().getFirst();
    }

    public static String primaryName(View view, Resource<Cache> row) {
        return clusterName(row, primaryNode(view, row.model()));
    }

    /** The row that has the settings: the group of a member, or else the row itself. */
    public static Resource<Cache> holder(View view, Resource<Cache> row) {
        String group = row.model().group();
        return group == null ? row : Objects.requireNonNullElse(CACHES.find(view, RowIds.of(GROUP_TYPE, group)), row);
    }

    /** Whether a snapshot would have the cache's keys. */
    public static boolean hasData(ServerView server) {
        Server.Status status = server.server().status();
        return server.snapshotObstacle() == null
                && !status.applied().isEmpty()
                && (status.fault() == null || status.fault().equals(ServerView.INCOMPATIBLE))
                && !server.primary().isLost(Long.MAX_VALUE);
    }

    /** The row once its deletion is asked for. Until its final snapshot is complete, that cannot be deleted. */
    public static Resource<Cache> deleted(Resource<Cache> row, @Nullable String finalSnapshot) {
        Stream<String> others = row.references().stream().filter(each -> !each.startsWith(SNAPSHOTS.reference("")));
        return row.withModel(row.model().deleted(finalSnapshot))
                .withReferences(
                        Stream.concat(others, Stream.ofNullable(finalSnapshot).map(SNAPSHOTS::reference))
                                .toList());
    }

    public static ServerView server(State state, Resource<Cache> any) {
        Resource<Cache> row = holder(state, any);
        Cache cache = row.model();
        var settings = cache.settings();
        Resources size = Check.present(ServerSpec.sizeOf("cache.", settings.cacheNodeType()), row.id());
        var subnets = EngineState.subnetGroup(state, RowIds.of(SUBNET_GROUP_TYPE, settings.cacheSubnetGroupName()));
        var storage = new ServerSpec.Storage(
                Math.ceilDiv(DISK_PER_MEMORY * size.memoryMib(), 1_024),
                settings.atRestEncryptionEnabled(),
                cache.restoredFrom());
        var network = new ServerSpec.Network(
                subnets.vpcId(),
                subnets.subnets(),
                settings.securityGroupIds(),
                settings.port(),
                false,
                List.of(cache.host()),
                cache.nodes() == null ? List.of() : List.of(cache.readerHost()));
        return new ServerView(
                state,
                new ServerSpec(
                        cache.serverId(),
                        CACHES.reference(row.id()),
                        Engine.Version.parse("valkey"),
                        cache.intent(),
                        size,
                        storage,
                        network,
                        new ServerSpec.Access("", "", cache.passwords(), settings.transitEncryptionEnabled()),
                        new TreeMap<>(EngineState.parameters(
                                state, RowIds.of(PARAMETER_GROUP_TYPE, settings.cacheParameterGroupName()))),
                        cache.nodeNumbers().size() > 1 ? ServerSpec.Recovery.STANDBY : ServerSpec.Recovery.START_EMPTY,
                        null,
                        List.of(
                                List.of("CacheClusterId", clusterName(row, 1)),
                                List.of("CacheClusterId", clusterName(row, 1), "CacheNodeId", NODE_ID)),
                        row.tags(),
                        cache.nodes()));
    }

    @Override
    public boolean isUsed(State state) {
        return state.get(CACHES.table()).size() > 0;
    }

    @Override
    public Stream<ServerSpec> specs(State state) {
        return CACHES.list(state, "")
                .filter(row -> row.model().group() == null)
                .map(row -> server(state, row).spec());
    }

    @Override
    public List<Command> reconcile(State state, long nowMillis) {
        return CacheLifecycle.next(state, nowMillis);
    }
}
