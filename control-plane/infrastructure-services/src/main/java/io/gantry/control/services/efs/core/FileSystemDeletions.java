package io.gantry.control.services.efs.core;

import io.gantry.common.model.FileSystemKey;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Tx;

/**
 * Records the deletion of file systems. Workers delete data only for such a record, never because the state lacks a
 * file system, as it would after the restore of an older snapshot.
 */
public final class FileSystemDeletions {
    /** Records are not acknowledged, since workers may have different directories. */
    public static final int MAX_RECORDS = 10_000;

    /** Deletes a file system that has no mount targets, with its access points and its data. */
    public record DeleteFileSystem(FileSystemKey key) implements Command {}

    /**
     * The record of one deletion.
     *
     * @param number counts the installation's deletions from 1
     */
    public record Deletion(long number, FileSystemKey key) {}

    public static final Table<Long, Deletion> TABLE =
            Table.of("efs.deletions", Deletion.class, Deletion::number, Table.Scope.INSTALLATION);

    private FileSystemDeletions() {}

    static void declare(Schema.Builder schema) {
        schema.tables(TABLE)
                .command("efs.deleteFileSystem", FeatureLevel.V2, DeleteFileSystem.class, FileSystemDeletions::delete);
    }

    private static Reply delete(Tx tx, DeleteFileSystem command) {
        String id = command.key().id();
        EfsState.childrenOf(tx, EfsState.ACCESS_POINTS, id)
                .map(Resource::id)
                .toList()
                .forEach(accessPoint -> EfsState.ACCESS_POINTS.delete(tx, accessPoint));
        Reply reply = EfsState.FILE_SYSTEMS.delete(tx, id);
        if (reply instanceof Reply.Rejection) {
            return reply;
        }
        var oldest = tx.get(TABLE).first();
        long number = oldest == null ? 1 : oldest.getKey() + tx.get(TABLE).size();
        tx.put(TABLE, new Deletion(number, command.key()));
        tx.remove(TABLE, number - MAX_RECORDS);
        return Reply.DONE;
    }
}
