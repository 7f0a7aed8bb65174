package io.gantry.worker.docker.image;

import io.gantry.common.acs.AcsJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;

/**
 * Records in a file which images this worker has pulled, across restarts. If the file is lost, those images are pulled
 * again, are never removed, and no longer count as private.
 */
public final class PulledImages {
    private static final Logger log = LoggerFactory.getLogger(PulledImages.class);
    private static final int MAX_REFRESHES = 1_000;

    private final @Nullable Path file;
    private final Map<String, Entry> byId = new TreeMap<>();
    private final Set<Grant> grants = new LinkedHashSet<>();
    private final SequencedSet<String> refreshes = new LinkedHashSet<>();

    /** Not guarded by the lock, which is held during writes. */
    private volatile List<String> kept = List.of();

    public PulledImages(@Nullable Path file) {
        this.file = file;
        if (file != null && Files.exists(file)) {
            read(file);
        }
    }

    /**
     * An image that was pulled.
     *
     * @param names references under which it was pulled and that still mean it
     * @param ours it was not on the machine before
     * @param onlyPrefetched it was pulled ahead of tasks, and no task has used it
     */
    record Entry(
            String id,
            List<String> names,
            boolean ours,
            long pulledAtMillis,
            long usedAtMillis,
            boolean onlyPrefetched) {
        Entry {
            names = List.copyOf(names);
        }

        private Entry used(long nowMillis, boolean byTask) {
            return new Entry(id, names, ours, pulledAtMillis, nowMillis, onlyPrefetched && !byTask);
        }

        private Entry without(String name) {
            List<String> others =
                    names.stream().filter(one -> !one.equals(name)).toList();
            return new Entry(id, others, ours, pulledAtMillis, usedAtMillis, onlyPrefetched);
        }
    }

    /** A repository has served an image to a {@link ImageAccess#reader}. */
    record Grant(String id, String repository, String reader) {}

    private record Content(List<Entry> images, List<Grant> grants, List<String> refreshes, List<String> kept) {}

    private void read(Path from) {
        try {
            Content content = AcsJson.mapper().readValue(Files.readAllBytes(from), Content.class);
            content.images().forEach(one -> byId.put(one.id(), one));
            grants.addAll(content.grants());
            refreshes.addAll(content.refreshes());
            kept = content.kept();
        } catch (IOException | JacksonException | NullPointerException damaged) {
            log.atWarn()
                    .setCause(damaged)
                    .addKeyValue("file", from)
                    .log("images pulled earlier are unknown, they will not be cleaned up");
        }
    }

    /** Whether an image was pulled under this name, and still is what the name means. */
    synchronized boolean knows(String name) {
        return byId.values().stream().anyMatch(one -> one.names().contains(name));
    }

    /** Whether the image with this id was pulled under this name. */
    synchronized boolean wasPulled(String id, String name) {
        Entry entry = byId.get(id);
        return entry != null && entry.names().contains(name);
    }

    /**
     * An image was pulled.
     *
     * @param isNew it was not on the machine before
     * @param prefetch the pull was not a task's
     */
    synchronized void pulled(String id, String name, boolean isNew, boolean prefetch, long nowMillis) {
        byId.replaceAll((_, one) -> one.id().equals(id) ? one : one.without(name));
        Entry before = byId.get(id);
        TreeSet<String> names = new TreeSet<>(before == null ? List.of() : before.names());
        names.add(name);
        boolean ours = before == null ? isNew : before.ours() || isNew;
        boolean onlyPrefetched = prefetch && (before == null ? isNew : before.onlyPrefetched());
        byId.put(id, new Entry(id, List.copyOf(names), ours, nowMillis, nowMillis, onlyPrefetched));
        byId.values().removeIf(one -> one.names().isEmpty() && !one.ours());
        write();
    }

    /** When this worker last pulled an image; 0 if it never did. */
    synchronized long pulledAtMillis(String id) {
        Entry entry = byId.get(id);
        return entry == null ? 0 : entry.pulledAtMillis();
    }

    synchronized void granted(Grant grant) {
        if (grants.add(grant)) {
            write();
        }
    }

    synchronized List<Grant> grantsOf(String id) {
        return grants.stream().filter(grant -> grant.id().equals(id)).toList();
    }

    /** Whether a pull was tried for this value of {@code ManagedTasks.IMAGE_REFRESH}. */
    synchronized boolean wasRefreshed(String value) {
        return refreshes.contains(value);
    }

    /** Forgets the value that was unused for longest, which costs at most one more attempt. */
    synchronized void refreshed(String value) {
        boolean isNew = !refreshes.contains(value);
        refreshes.addLast(value);
        if (refreshes.size() > MAX_REFRESHES) {
            refreshes.removeFirst();
        }
        if (isNew) {
            write();
        }
    }

    /** The images that managed tasks need, as a node has last listed them. */
    List<String> kept() {
        return kept;
    }

    /** Takes effect at once; the result completes when the file has the list. */
    CompletableFuture<Void> keep(List<String> images) {
        kept = List.copyOf(images);
        return CompletableFuture.runAsync(this::write, Thread::startVirtualThread);
    }

    synchronized void used(String id, boolean byTask, long nowMillis) {
        Entry one = byId.get(id);
        if (one != null) {
            byId.put(id, one.used(nowMillis, byTask));
            write();
        }
    }

    public synchronized void forget(String id) {
        grants.removeIf(grant -> grant.id().equals(id));
        if (byId.remove(id) != null) {
            write();
        }
    }

    /** The images that were new when this worker pulled them, least recently used first. */
    synchronized List<Entry> ours() {
        List<Entry> all = new ArrayList<>(byId.values());
        all.removeIf(one -> !one.ours());
        all.sort(Comparator.comparingLong(Entry::usedAtMillis));
        return all;
    }

    private synchronized void write() {
        if (file == null) {
            return;
        }
        Path fresh = file.resolveSibling(file.getFileName() + ".new");
        try {
            Files.write(
                    fresh,
                    AcsJson.mapper()
                            .writeValueAsBytes(new Content(
                                    List.copyOf(byId.values()), List.copyOf(grants), List.copyOf(refreshes), kept)));
            Files.move(fresh, file, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException failure) {
            log.atWarn()
                    .addKeyValue("file", file)
                    .addKeyValue("error", failure.toString())
                    .log("cannot remember which images were pulled");
        }
    }
}
