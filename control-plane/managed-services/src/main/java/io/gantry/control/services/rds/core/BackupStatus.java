package io.gantry.control.services.rds.core;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.State;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * How well a running database with a retention period is backed up.
 *
 * @param snapshotAgeMillis that of its last daily snapshot, or its own without one
 * @param lagMillis how far its archive is behind; -1 if its engine has none
 * @param gapAgeMillis since when its archive has had its last gap; -1 if it has none
 * @param messages what is wrong, for its status
 */
public record BackupStatus(long snapshotAgeMillis, long lagMillis, long gapAgeMillis, List<String> messages) {

    /** The problem of a container whose script cannot archive. */
    public static final String NEEDS_REBOOT = "Archiving begins with the next reboot.";

    private static final Duration MAX_SNAPSHOT_AGE = Duration.ofHours(30);
    private static final Duration MAX_LAG = Duration.ofMinutes(5);
    private static final Duration MAX_LAG_WITH_PROBLEM = Duration.ofMinutes(1);

    /** Null for a database that takes no backups now. */
    public static @Nullable BackupStatus of(State state, Resource<Database> row, long nowMillis) {
        Database database = row.model();
        if (database.data() == null || !Backups.areTaken(DatabaseServers.of(state, row), database)) {
            return null;
        }
        RestoreWindows windows = RestoreWindows.of(state, database, Backups.automated(state, row));
        var messages = new ArrayList<String>();
        long snapshotAge = nowMillis
                - (windows.snapshots().isEmpty()
                                ? row
                                : windows.snapshots().getLast().row())
                        .createdAtMillis();
        if (snapshotAge > MAX_SNAPSHOT_AGE.toMillis()) {
            messages.add("It has no daily snapshot of the last %d hours."
                    .formatted(Duration.ofMillis(snapshotAge).toHours()));
        }
        if (!database.archives(state)) {
            return new BackupStatus(snapshotAge, -1, -1, messages);
        }
        Archive archive = windows.archive();
        Archive.Span last = archive.last();
        long lag = Math.max(0, nowMillis - (last == null ? row.createdAtMillis() : latestMillis(last)));
        String problem = archive.problem();
        if (last == null && problem != null) {
            messages.add("Its WAL is not archived, so it cannot be restored to a point in time. " + problem);
        } else if (last != null && lag > (problem == null ? MAX_LAG : MAX_LAG_WITH_PROBLEM).toMillis()) {
            messages.add("Its WAL is archived only up to %s. %s"
                    .formatted(Instant.ofEpochMilli(latestMillis(last)), Objects.toString(problem, ""))
                    .strip());
        }
        if (last == null || archive.spans().size() == 1) {
            return new BackupStatus(snapshotAge, lag, -1, messages);
        }
        messages.add("Its WAL archive has a gap, so it cannot be restored to a time between %s and %s."
                .formatted(
                        Instant.ofEpochMilli(
                                latestMillis(archive.spans().reversed().get(1))),
                        windows.windows().stream()
                                .filter(window -> window.span().equals(last))
                                .map(window -> Instant.ofEpochMilli(window.fromMillis())
                                        .toString())
                                .findFirst()
                                .orElse("the end of its next snapshot")));
        return new BackupStatus(snapshotAge, lag, Math.max(0, nowMillis - last.beganMillis()), messages);
    }

    private static long latestMillis(Archive.Span span) {
        return span.latestMillis() == 0 ? span.beganMillis() : span.latestMillis();
    }
}
