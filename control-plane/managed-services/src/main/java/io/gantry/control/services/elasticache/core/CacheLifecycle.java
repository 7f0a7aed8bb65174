package io.gantry.control.services.elasticache.core;

import io.gantry.common.check.Check;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ebs.core.Snapshots;
import io.gantry.control.services.engines.core.RowIds;
import io.gantry.control.services.engines.core.ServerView;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Plans what follows on the progress of caches' servers: daily snapshots and deletions. */
final class CacheLifecycle {
    private static final long FINAL_RETRY_MILLIS = 60_000;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd-HH-mm", Locale.ROOT).withZone(ZoneOffset.UTC);

    private CacheLifecycle() {}

    static List<Command> next(State state, long nowMillis) {
        Map<String, List<Resource<CacheSnapshot>>> daily = CacheState.SNAPSHOTS
                .list(state, "")
                .filter(row -> row.model().automated())
                .collect(Collectors.groupingBy(row -> row.model().serverId()));
        return CacheState.CACHES
                .list(state, "")
                .filter(row -> row.model().group() == null)
                .flatMap(row -> {
                    ServerView server = CacheState.server(state, row);
                    List<Resource<CacheSnapshot>> own =
                            daily.getOrDefault(row.model().serverId(), List.of());
                    return (row.model().intent().deleting()
                                    ? deletion(server, row, own, nowMillis)
                                    : running(server, row, own, nowMillis))
                            .stream();
                })
                .toList();
    }

    private static List<Command> running(
            ServerView server, Resource<Cache> row, List<Resource<CacheSnapshot>> daily, long nowMillis) {
        State state = server.state();
        Cache cache = row.model();
        int days = cache.settings().snapshotRetentionLimit();
        var commands = new ArrayList<>(CacheState.SNAPSHOT_RULES.prune(state, daily, days, nowMillis));
        if (days > 0
                && CacheState.hasData(server)
                && CacheState.SNAPSHOT_RULES.isDue(state, daily, cache.snapshotWindow(), nowMillis)) {
            String name = "automatic." + CacheState.primaryName(state, row) + '-'
                    + TIME.format(Instant.ofEpochMilli(nowMillis));
            var snapshot = CacheSnapshot.row(state, row, true, name, nowMillis);
            commands.add(Command.Atomic.of(List.of(
                    CacheState.SNAPSHOT_RULES.start(server, snapshot), new ResourceCommands.PutResource(snapshot))));
        }
        String source = cache.restoredFrom() == null ? "" : EbsState.SNAPSHOTS.reference(cache.restoredFrom());
        // The volume now has the snapshot as its source.
        if (server.row() != null && row.references().contains(source)) {
            commands.add(new ResourceCommands.PutResource(row.withReferences(row.references().stream()
                    .filter(each -> !each.equals(source))
                    .toList())));
        }
        return commands;
    }

    private static List<Command> deletion(
            ServerView server, Resource<Cache> row, List<Resource<CacheSnapshot>> daily, long nowMillis) {
        String finalSnapshot = row.model().finalSnapshot();
        if (finalSnapshot != null) {
            return server.isApplied()
                    ? finalSnapshot(
                            server,
                            row,
                            Check.present(CacheState.SNAPSHOTS.find(server.state(), finalSnapshot), finalSnapshot),
                            nowMillis)
                    : List.of();
        }
        if (!daily.isEmpty() || server.row() != null) {
            return CacheState.SNAPSHOT_RULES.prune(server.state(), daily, 0, nowMillis);
        }
        var commands = new ArrayList<>(List.of(RowIds.removal(CacheState.CACHES, row)));
        if (CacheState.isGroup(row)) {
            row.model()
                    .nodeNumbers()
                    .forEach(node -> commands.add(CacheState.CACHES.deletion(
                            RowIds.of(CacheState.CLUSTER_TYPE, CacheState.clusterName(row, node)))));
        }
        return List.of(Command.Atomic.of(commands));
    }

    /** The data is deleted only once the snapshot is complete. */
    private static List<Command> finalSnapshot(
            ServerView server, Resource<Cache> row, Resource<CacheSnapshot> snapshot, long nowMillis) {
        var stored = EbsState.SNAPSHOTS.find(server.state(), snapshot.model().ebsId());
        if (stored == null) {
            return server.primary().isLost(nowMillis)
                    ? List.of()
                    : List.of(CacheState.SNAPSHOT_RULES.start(server, snapshot));
        }
        if (stored.model().completed()) {
            return List.of(new ResourceCommands.PutResource(CacheState.deleted(row, null)));
        }
        if (stored.model().pending() || nowMillis < stored.createdAtMillis() + FINAL_RETRY_MILLIS) {
            return List.of();
        }
        var again = CacheSnapshot.row(server.state(), row, false, RowIds.name(snapshot), nowMillis);
        return List.of(Command.Atomic.of(List.of(
                new Snapshots.Delete(stored.id()),
                new ResourceCommands.PutResource(snapshot.withModel(again.model())))));
    }
}
