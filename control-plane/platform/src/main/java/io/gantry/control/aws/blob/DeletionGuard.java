package io.gantry.control.aws.blob;

import io.gantry.control.aws.core.BackupState;
import io.gantry.control.aws.core.BackupState.Claim;
import io.gantry.control.aws.core.BackupState.StoredBackup;
import io.gantry.control.aws.core.UnknownBlobs;
import io.gantry.control.kernel.blob.BlobStore;
import io.gantry.control.kernel.blob.LostBlobException;
import io.gantry.control.kernel.state.State;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps a sweeper from deleting {@link UnknownBlobs}, and those that a backup or another installation may need. */
public final class DeletionGuard {
    private final BlobStore blobs;
    private final String prefix;

    private @Nullable List<List<String>> cachedLists;
    private Set<String> cachedReferences = Set.of();

    public DeletionGuard(BlobStore blobs, String prefix) {
        this.blobs = blobs;
        this.prefix = prefix;
    }

    /** Whether no blob may be deleted now. */
    boolean isPaused(State state) throws IOException {
        Claim claim = BackupState.claim(state);
        if (state.restored()
                || UnknownBlobs.unlisted(state) != null
                || (claim != null && claim.restored())
                || !state.get(BackupState.BACKUPS).values().allMatch(StoredBackup::complete)) {
            return true;
        }
        return blobs.isShared()
                && (claim == null || !blobs.list(BackupState.MARKER_PREFIX).equals(List.of(claim.marker())));
    }

    /** The blobs with the prefix that the retained backups refer to, and the unknown ones with their list. */
    public Set<String> references(State state) throws IOException {
        UnknownBlobs unknown = UnknownBlobs.find(state);
        List<String> unknownParts = unknown == null ? List.of() : unknown.parts();
        List<List<String>> lists = Stream.concat(
                        state.get(BackupState.BACKUPS).values().map(StoredBackup::referenceParts),
                        Stream.of(unknownParts))
                .filter(parts -> !parts.isEmpty())
                .toList();
        if (!lists.equals(cachedLists)) {
            var references = new HashSet<String>();
            unknownParts.stream().filter(id -> id.startsWith(prefix)).forEach(references::add);
            boolean complete = true;
            for (List<String> parts : lists) {
                complete &= addReferences(parts, references);
            }
            cachedReferences = references;
            cachedLists = complete ? lists : null;
        }
        return cachedReferences;
    }

    /** False if the list is lost. Such a backup cannot be restored, so it holds nothing back. */
    private boolean addReferences(List<String> parts, Set<String> references) throws IOException {
        try {
            new BackupBlobs(blobs).readReferences(parts, id -> {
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
