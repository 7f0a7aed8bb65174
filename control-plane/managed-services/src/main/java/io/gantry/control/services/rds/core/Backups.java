package io.gantry.control.services.rds.core;

import io.gantry.common.check.Check;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ec2.core.Ec2Ids;
import io.gantry.control.services.engines.core.Intent;
import io.gantry.control.services.engines.core.RowIds;
import io.gantry.control.services.engines.core.Server;
import io.gantry.control.services.engines.core.ServerSnapshots;
import io.gantry.control.services.engines.core.ServerView;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Starts and deletes DB snapshots, and plans the daily ones. */
public final class Backups {
    public static final ServerSnapshots<DbSnapshot> SNAPSHOTS = new ServerSnapshots<>(
            RdsState.SNAPSHOTS, DbSnapshot::ebsId, snapshot -> snapshot.source().serverId());

    private static final long DAY_MILLIS = 86_400_000;
    private static final long ARCHIVE_WAIT_MILLIS = 300_000;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd-HH-mm", Locale.ROOT).withZone(ZoneOffset.UTC);

    private Backups() {}

    /** The row of a snapshot that has not started. */
    public static Resource<DbSnapshot> row(Resource<Database> source, String type, String name, long nowMillis) {
        Database database = source.model();
        return Resource.of(
                        id(database, name),
                        new DbSnapshot(type, RowIds.name(source), database, ebsId(database, name, nowMillis)))
                .withTags(database.settings().copyTagsToSnapshot() ? source.tags() : Map.of());
    }

    private static String id(Database database, String name) {
        return RowIds.of(database.cluster() == null ? RdsState.SNAPSHOT_TYPE : RdsState.CLUSTER_SNAPSHOT_TYPE, name);
    }

    private static String dailyPrefix(Resource<Database> source) {
        return "rds:" + RowIds.name(source) + '-';
    }

    /** The daily snapshots of a database. */
    public static List<Resource<DbSnapshot>> automated(View view, Resource<Database> source) {
        return RdsState.SNAPSHOTS
                .list(view, id(source.model(), dailyPrefix(source)))
                .filter(row ->
                        row.model().source().resourceId().equals(source.model().resourceId()))
                .toList();
    }

    /** Whether a database is to be backed up now. */
    public static boolean areTaken(ServerView server, Database database) {
        return database.retentionDays(server.state()) > 0
                && server.row() != null
                && server.server().initialized()
                && server.spec().intent().goal() == Intent.Goal.RUNNING;
    }

    /** A daily snapshot of data that may be unusable would displace the good ones. */
    private static boolean isSound(ServerView server) {
        Server.Status status = server.server().status();
        return server.snapshotObstacle() == null
                && !ServerView.FAILED.equals(status.fault())
                && !(server.isRestoring() && status.servedEpoch() == 0);
    }

    /** It derives from a ciphertext, so that no user can guess it. */
    static String ebsId(Database database, String name, long nowMillis) {
        return Ec2Ids.derive(
                "snap", Check.present(database.data(), name).passwords().admin() + name + nowMillis);
    }

    static boolean isExpired(Resource<DbSnapshot> row, int retentionDays, long nowMillis) {
        return row.createdAtMillis() + retentionDays * DAY_MILLIS <= nowMillis;
    }

    /**
     * The latest complete snapshot outlives the retention period, unless that is 0. So does the one from which archived
     * WAL leads to the period's start. A snapshot is also due when the archive begins, or has had a gap.
     */
    static List<Command> daily(
            ServerView server, Resource<Database> source, List<Resource<DbSnapshot>> automated, long nowMillis) {
        State state = server.state();
        var settings = source.model().settings();
        Archive.Span span = ArchiveState.of(state, source.model().serverId()).last();
        int days = source.model().retentionDays(state);
        long periodStart = automated.stream()
                .filter(row -> span != null && days > 0 && isExpired(row, days, nowMillis))
                .filter(row -> SNAPSHOTS.status(state, row).equals(ServerView.AVAILABLE))
                .mapToLong(Resource::createdAtMillis)
                .max()
                .orElse(0);
        var commands = new ArrayList<>(SNAPSHOTS.prune(
                state,
                automated.stream()
                        .filter(row -> row.createdAtMillis() != periodStart)
                        .toList(),
                days,
                nowMillis));
        // One that precedes the archive would be followed by another at once.
        boolean awaitsArchive = source.model().archives(state)
                && span == null
                && nowMillis < source.createdAtMillis() + ARCHIVE_WAIT_MILLIS;
        var current = automated.stream()
                .filter(row -> span == null
                        || row.createdAtMillis() >= span.beganMillis()
                        || SNAPSHOTS.status(state, row).equals("creating"))
                .toList();
        boolean due = areTaken(server, source.model())
                && isSound(server)
                && !server.primary().isLost(nowMillis)
                && !awaitsArchive
                && SNAPSHOTS.isDue(state, current, settings.preferredBackupWindow(), nowMillis);
        String name = dailyPrefix(source) + TIME.format(Instant.ofEpochMilli(nowMillis));
        if (due && RdsState.SNAPSHOTS.find(state, id(source.model(), name)) == null) {
            var row = row(source, DbSnapshot.AUTOMATED, name, nowMillis);
            commands.add(
                    Command.Atomic.of(List.of(SNAPSHOTS.start(server, row), new ResourceCommands.PutResource(row))));
        }
        return commands;
    }
}
