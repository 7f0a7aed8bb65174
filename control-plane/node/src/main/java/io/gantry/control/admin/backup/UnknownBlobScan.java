package io.gantry.control.admin.backup;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.blob.BackupBlobs;
import io.gantry.control.aws.core.BackupState;
import io.gantry.control.aws.core.BackupState.StoredBackup;
import io.gantry.control.aws.core.BlobIds;
import io.gantry.control.aws.core.UnknownBlobs;
import io.gantry.control.kernel.state.LostHistory;
import io.gantry.control.kernel.state.State;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the {@link UnknownBlobs} of a period of lost history, and stores their list. */
record UnknownBlobScan(BackupWriter writer, BackupScheduler.PeerBlobs peers) {
    private static final Logger log = LoggerFactory.getLogger(UnknownBlobScan.class);

    /** Call it once the store's backups are imported. */
    void run(LostHistory lost) throws IOException {
        NodeContext node = writer.node();
        var blobs = new BackupBlobs(node.storage().blobs());
        State before = node.replica().state();
        var unknown = new ConcurrentHashMap<>(blobs.store().sizes());
        // Their sizes are not known until this node has copied them.
        List<String> silent = peers.list(id -> unknown.putIfAbsent(id, 0L));
        if (!silent.isEmpty()) {
            throw new IOException("no blob is deleted after a restore until these nodes have listed theirs: " + silent);
        }
        long now = node.clock().nowMillis();
        unknown.keySet().removeIf(id -> !mayBeLost(id, lost, now));
        writer.references().apply(before).forEach(unknown::remove);
        // A later backup stays among them, because it is the best way to use them.
        for (StoredBackup backup : before.get(BackupState.BACKUPS).values().toList()) {
            if (backup.complete() && backup.createdAtMillis() <= lost.fromMillis()) {
                Stream.concat(Stream.of(backup.id()), backup.parts()).forEach(unknown::remove);
                try {
                    blobs.readReferences(backup.referenceParts(), unknown::remove);
                } catch (IOException unreadable) {
                    log.atWarn()
                            .addKeyValue("id", backup.id())
                            .log("a backup cannot be read, so its blobs count as unknown");
                }
            }
        }
        List<String> parts = unknown.isEmpty()
                ? List.of()
                : blobs.writeReferences(unknown.keySet().stream().sorted(), () -> writer.newId(BackupState.PARTS));
        long bytes = unknown.values().stream().mapToLong(Long::longValue).sum();
        writer.commit(new UnknownBlobs.Put(
                new UnknownBlobs(lost.fromMillis(), lost.toMillis(), unknown.size(), bytes, parts)));
    }

    /** Whether a sweeper would delete it, and it was not written since the installation runs again. */
    private static boolean mayBeLost(String id, LostHistory lost, long nowMillis) {
        var ids = new BlobIds(id.substring(0, id.indexOf('-') + 1));
        return ids.prefix().matches("[a-z]+-")
                && ids.isId(id)
                && (ids.createdAtMillis(id) < lost.toMillis() || ids.createdAtMillis(id) > nowMillis);
    }
}
