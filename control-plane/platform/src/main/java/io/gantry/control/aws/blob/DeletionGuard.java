package io.gantry.control.aws.blob;

import io.gantry.control.aws.core.BackupState;
import io.gantry.control.aws.core.BackupState.Claim;
import io.gantry.control.aws.core.BackupState.StoredBackup;
import io.gantry.control.kernel.blob.BlobStore;
import io.gantry.control.kernel.blob.LostBlobException;
import io.gantry.control.kernel.state.State;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Keeps a sweeper from deleting blobs that a backup or another installation may need. */
final class DeletionGuard {
    private final BlobStore blobs;
    private final String prefix;

    private List<StoredBackup> cachedBackups = List.of();
    private Set<String> cachedReferences = Set.of();

    DeletionGuard(BlobStore blobs, String prefix) {
        this.blobs = blobs;
        this.prefix = prefix;
    }

    /** Whether no blob may be deleted now. */
    boolean isPaused(State state) throws IOException {
        Claim claim = BackupState.claim(state);
        if (state.restored()
                || (claim != null && claim.restored())
                || !state.get(BackupState.BACKUPS).values().allMatch(StoredBackup::complete)) {
            return true;
        }
        return blobs.isShared()
                && (claim == null || !blobs.list(BackupState.MARKER_PREFIX).equals(List.of(claim.marker())));
    }

    /** The blobs with the prefix that the retained backups refer to. */
    Set<String> references(State state) throws IOException {
        List<StoredBackup> backups = state.get(BackupState.BACKUPS)
                .values()
                .filter(StoredBackup::complete)
                .toList();
        if (!backups.equals(cachedBackups)) {
            var references = new HashSet<String>();
            boolean complete = true;
            for (StoredBackup backup : backups) {
                complete &= addReferences(backup, references);
            }
            cachedReferences = references;
            cachedBackups = complete ? backups : List.of();
        }
        return cachedReferences;
    }

    /** False if the list is lost. Such a backup cannot be restored, so it holds nothing back. */
    private boolean addReferences(StoredBackup backup, Set<String> references) throws IOException {
        try {
            new BackupBlobs(blobs).readReferences(backup.referenceParts(), id -> {
                if (id.startsWith(prefix)) {
                    references.add(id);
                }
            });
            return true;
        } catch (LostBlobException lost) {
            return false;
        }
    }
}
