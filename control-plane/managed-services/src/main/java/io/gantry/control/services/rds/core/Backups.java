package io.gantry.control.services.rds.core;

import io.gantry.common.check.Check;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ebs.core.Snapshots;
import io.gantry.control.services.ec2.core.Ec2Ids;
import io.gantry.control.services.engines.core.Intent;
import io.gantry.control.services.engines.core.RowIds;
import io.gantry.control.services.engines.core.ServerCopy;
import io.gantry.control.services.engines.core.ServerView;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import software.amazon.awssdk.services.rds.model.CreateDbInstanceRequest;

/** Starts and deletes DB snapshots, and plans the daily ones. */
public final class Backups {
    private static final long DAY_MILLIS = 86_400_000;
    private static final long RETRY_MILLIS = 3_600_000;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd-HH-mm", Locale.ROOT).withZone(ZoneOffset.UTC);

    private Backups() {}

    /** The row of a snapshot that has not started. */
    public static Resource<DbSnapshot> row(Resource<Database> source, String type, String name, long nowMillis) {
        Database database = source.model();
        return Resource.of(
                        RowIds.of(
                                database.cluster() == null ? RdsState.SNAPSHOT_TYPE : RdsState.CLUSTER_SNAPSHOT_TYPE,
                                name),
                        new DbSnapshot(type, RowIds.name(source), database, ebsId(database, name, nowMillis)))
                .withTags(database.settings().copyTagsToSnapshot() ? source.tags() : Map.of());
    }

    /** It derives from a ciphertext, so that no user can guess it. */
    static String ebsId(Database database, String name, long nowMillis) {
        return Ec2Ids.derive(
                "snap", Check.present(database.data(), name).passwords().admin() + name + nowMillis);
    }

    public static Command start(ServerView server, Resource<DbSnapshot> row) {
        return new Snapshots.Start(
                row.model().ebsId(),
                server.primary().volumeId(),
                row.id(),
                ServerCopy.architectureTags(server.primary().architecture()));
    }

    public static Command deletion(View view, Resource<DbSnapshot> row) {
        Command own = RdsState.SNAPSHOTS.deletion(row.id());
        return EbsState.SNAPSHOTS.find(view, row.model().ebsId()) == null
                ? own
                : Command.Atomic.of(List.of(new Snapshots.Delete(row.model().ebsId()), own));
    }

    static boolean isExpired(Resource<DbSnapshot> row, Database database, long nowMillis) {
        return row.createdAtMillis() + database.settings().backupRetentionPeriod() * DAY_MILLIS <= nowMillis;
    }

    /** The latest complete snapshot outlives the retention period, unless that is 0. */
    static List<Command> daily(
            ServerView server, Resource<Database> source, List<Resource<DbSnapshot>> automated, long nowMillis) {
        State state = server.state();
        var settings = source.model().settings();
        boolean enabled = settings.backupRetentionPeriod() > 0;
        long latest = automated.stream()
                .filter(row -> row.model().status(state).equals(ServerView.AVAILABLE))
                .mapToLong(Resource::createdAtMillis)
                .max()
                .orElse(0);
        long windowStart = nowMillis - Math.floorMod(nowMillis - windowOffsetMillis(settings), DAY_MILLIS);
        var commands = new ArrayList<Command>();
        boolean due = enabled
                && server.row() != null
                && server.server().initialized()
                && !server.primary().isLost(nowMillis)
                && server.spec().intent().goal() == Intent.Goal.RUNNING;
        for (Resource<DbSnapshot> row : automated) {
            boolean abandoned =
                    row.model().status(state).equals("failed") && row.createdAtMillis() + RETRY_MILLIS <= nowMillis;
            if (!enabled
                    || abandoned
                    || (row.createdAtMillis() < latest && isExpired(row, source.model(), nowMillis))) {
                commands.add(deletion(state, row));
            }
            due &= row.createdAtMillis() < windowStart;
        }
        if (due) {
            var row = row(
                    source,
                    DbSnapshot.AUTOMATED,
                    "rds:" + RowIds.name(source) + '-' + TIME.format(Instant.ofEpochMilli(nowMillis)),
                    nowMillis);
            commands.add(Command.Atomic.of(List.of(start(server, row), new ResourceCommands.PutResource(row))));
        }
        return commands;
    }

    private static long windowOffsetMillis(CreateDbInstanceRequest settings) {
        return LocalTime.parse(settings.preferredBackupWindow().substring(0, 5)).toSecondOfDay() * 1_000L;
    }
}
