package io.gantry.control.peer;

import io.gantry.control.kernel.blob.BlobStore;
import io.gantry.control.peer.DataSync.Progress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Copies to this node, once, the blobs that the other members have. */
public final class BlobCopy {
    /** Reaches the other members. */
    public interface Others {
        /** The ids of all their blobs. Adds each member that does not answer to {@code silent}. */
        Set<String> list(List<String> silent);
    }

    private final BlobStore blobs;
    private final Others others;
    private final List<String> silent = new ArrayList<>();
    private final Set<String> offered;

    /** Asks the others what they have. */
    public BlobCopy(BlobStore blobs, Others others) {
        this.blobs = blobs;
        this.others = others;
        offered = others.list(silent);
    }

    int silentMembers() {
        return silent.size();
    }

    /**
     * Copies what this node lacks.
     *
     * @param used the blobs in use before the others were asked
     * @param forEach runs the copy of each id, and returns once all have ended
     */
    public Progress run(Stream<String> used, int missingKeys, BiConsumer<Set<String>, Consumer<String>> forEach)
            throws IOException {
        Set<String> own = blobs.isShared() ? Set.of() : new HashSet<>(blobs.list(""));
        long unavailable = (blobs.isShared() ? Stream.<String>empty() : used)
                .filter(id -> !own.contains(id) && !offered.contains(id))
                .distinct()
                .count();
        offered.removeAll(own);
        var errors = new ConcurrentHashMap<String, String>();
        forEach.accept(offered, id -> {
            try {
                blobs.repair(id);
            } catch (IOException failed) {
                errors.put(id, String.valueOf(failed.getMessage()));
            }
        });
        return new Progress(true, 0, firstError(errors), Math.toIntExact(unavailable) + missingKeys, silent);
    }

    /** The error of a blob that was not copied, unless the others have deleted it meanwhile. */
    private @Nullable String firstError(Map<String, String> errors) {
        if (!errors.isEmpty()) {
            var silentNow = new ArrayList<String>();
            Set<String> offeredNow = others.list(silentNow);
            errors.keySet().removeIf(id -> silent.containsAll(silentNow) && !offeredNow.contains(id));
        }
        return errors.values().stream().findAny().orElse(null);
    }
}
