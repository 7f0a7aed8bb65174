package io.gantry.control.aws.core;

import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.LostHistory;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.View;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The blobs that were in the store after a restore or a recovery, and that the state did not know. They are kept, as
 * those of a backup are, until the operator discards them. There is at most one row.
 *
 * @param fromMillis the start of the first {@link LostHistory} that they are from
 * @param throughMillis the end of the last one
 * @param parts hold their ids; empty if there are none
 */
public record UnknownBlobs(long fromMillis, long throughMillis, long count, long bytes, List<String> parts) {
    private static final Table<String, UnknownBlobs> TABLE =
            Table.of("store.unknownBlobs", UnknownBlobs.class, _ -> "");

    /** Replaces the row. */
    public record Put(UnknownBlobs blobs) implements Command {}

    static void declare(Schema.Builder schema) {
        schema.tables(TABLE).command("store.putUnknownBlobs", FeatureLevel.V5, Put.class, (tx, put) -> {
            tx.put(TABLE, put.blobs());
            return Reply.DONE;
        });
    }

    /** Null if no history was lost, or the store has not been listed since. */
    public static @Nullable UnknownBlobs find(View root) {
        return unlisted(root) == null ? root.get(TABLE, "") : null;
    }

    /** The period for which the store must be listed before any blob is deleted; null if there is none. */
    public static @Nullable LostHistory unlisted(View root) {
        UnknownBlobs old = root.get(TABLE, "");
        // A new list replaces the old one, whose blobs may have been discarded since the backup.
        long keptFrom = old == null || old.count == 0 ? Long.MAX_VALUE : old.fromMillis;
        return root.get(LostHistory.TABLE)
                .values()
                .filter(period -> old == null || period.toMillis() > old.throughMillis)
                .reduce((first, later) ->
                        new LostHistory(first.fromMillis(), Math.max(first.toMillis(), later.toMillis())))
                .map(period -> new LostHistory(Math.min(period.fromMillis(), keptFrom), period.toMillis()))
                .orElse(null);
    }

    boolean includes(BackupState.StoredBackup backup) {
        return count > 0
                && backup.complete()
                && fromMillis < backup.createdAtMillis()
                && backup.createdAtMillis() < throughMillis;
    }

    /** The command after which they are swept, except those that rows have come to use. */
    public Command discard() {
        return new Put(new UnknownBlobs(fromMillis, throughMillis, 0, 0, List.of()));
    }
}
