package io.gantry.control.services.rds.core;

import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.engines.core.EngineState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.stream.Stream;

/** Plans the removal of the WAL that no daily snapshot and no restore in progress needs. */
public final class ArchiveRetention {

    /** Covers the difference between the clocks of two leaders. */
    private static final long MARGIN_MILLIS = 300_000;

    private ArchiveRetention() {}

    static List<Command> commands(State state, long nowMillis) {
        var neededSince = new HashMap<String, Long>();
        RdsState.SNAPSHOTS
                .list(state, "")
                .filter(row -> row.model().type().equals(DbSnapshot.AUTOMATED))
                .forEach(row -> neededSince.merge(row.model().source().serverId(), row.createdAtMillis(), Math::min));
        RdsState.DATABASES
                .list(state, "")
                .flatMap(row -> Stream.ofNullable(row.model().recovery(state)))
                .forEach(recovery -> neededSince.merge(recovery.server(), recovery.sinceMillis(), Math::min));
        var commands = new ArrayList<Command>();
        for (Archive archive : state.get(ArchiveState.ARCHIVES).values().toList()) {
            String server = archive.server();
            long before = neededSince.getOrDefault(server, nowMillis) - MARGIN_MILLIS;
            if (!neededSince.containsKey(server) && EngineState.SERVERS.find(state, server) == null) {
                commands.add(new ArchiveState.Delete(server));
            } else if (!ArchiveState.obsoleteFile(state, server, before).isEmpty()) {
                commands.add(new ArchiveState.Prune(server, before));
            }
        }
        return commands;
    }

    /** Whether a restore in progress reads the archive of a server. */
    public static boolean isRead(State state, String server) {
        return RdsState.DATABASES
                .list(state, "")
                .flatMap(row -> Stream.ofNullable(row.model().recovery(state)))
                .anyMatch(recovery -> recovery.server().equals(server));
    }
}
