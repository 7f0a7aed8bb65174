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
import io.gantry.control.services.engines.core.RowIds;
import io.gantry.control.services.engines.core.ServerOwner;
import io.gantry.control.services.engines.core.ServerSpec;
import io.gantry.control.services.engines.core.ServerView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Declares the state of ElastiCache, and derives the servers of caches. */
public final class CacheState implements ServerOwner {
    public static final String CLUSTER_TYPE = "elasticache:cluster";
    public static final String GROUP_TYPE = "elasticache:replicationgroup";
    public static final String SUBNET_GROUP_TYPE = "elasticache:subnetgroup";
    public static final String PARAMETER_GROUP_TYPE = "elasticache:parametergroup";
    public static final String NODE_ID = "0001";

    public static final ResourceType<Cache> CACHES = ResourceType.of(
                    "elasticache.caches", Cache.class, "The cache", EngineState.DUPLICATE)
            .quota(80, "QuotaExceeded")
            .build();

    /** The append-only file grows to twice the data, and is rewritten beside the old one. */
    private static final int DISK_PER_MEMORY = 3;

    public static void declare(Schema.Builder schema) {
        CACHES.declare(schema);
    }

    public static boolean isGroup(Resource<Cache> row) {
        return row.id().startsWith(GROUP_TYPE);
    }

    /** The name of a cluster, or of a group's member. */
    public static String clusterName(Resource<Cache> row) {
        return RowIds.name(row) + (isGroup(row) ? "-001" : "");
    }

    /** The row that has the settings: the group of a member, or else the row itself. */
    public static Resource<Cache> holder(View view, Resource<Cache> row) {
        String group = row.model().group();
        return group == null ? row : Objects.requireNonNullElse(CACHES.find(view, RowIds.of(GROUP_TYPE, group)), row);
    }

    public static ServerView server(State state, Resource<Cache> any) {
        Resource<Cache> row = holder(state, any);
        Cache cache = row.model();
        var settings = cache.settings();
        Resources size = Check.present(ServerSpec.sizeOf("cache.", settings.cacheNodeType()), row.id());
        var subnets = EngineState.subnetGroup(state, RowIds.of(SUBNET_GROUP_TYPE, settings.cacheSubnetGroupName()));
        var storage = new ServerSpec.Storage(
                Math.ceilDiv(DISK_PER_MEMORY * size.memoryMib(), 1_024), settings.atRestEncryptionEnabled(), null);
        var network = new ServerSpec.Network(
                subnets.vpcId(),
                subnets.subnets(),
                settings.securityGroupIds(),
                settings.port(),
                false,
                List.of(cache.host()));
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
                        ServerSpec.Recovery.START_EMPTY,
                        null,
                        List.of(
                                List.of("CacheClusterId", clusterName(row)),
                                List.of("CacheClusterId", clusterName(row), "CacheNodeId", NODE_ID)),
                        row.tags()));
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
        return CACHES.list(state, "")
                .filter(row ->
                        row.model().intent().deleting() && server(state, row).row() == null)
                .<Command>map(row -> {
                    var commands = new ArrayList<>(List.of(RowIds.removal(CACHES, row)));
                    if (isGroup(row)) {
                        commands.add(CACHES.deletion(RowIds.of(CLUSTER_TYPE, clusterName(row))));
                    }
                    return Command.Atomic.of(commands);
                })
                .toList();
    }
}
