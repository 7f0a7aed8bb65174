package io.gantry.worker.volume;

import io.gantry.common.volume.DesiredVolume;
import io.gantry.common.volume.PoolListing;
import io.gantry.common.volume.VolumeKey;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Watches Ceph while the worker has volumes in it, and removes what ended jobs left there. Its callers never wait for
 * Ceph.
 */
final class CephMonitor {

    private static final Duration INTERVAL = Duration.ofSeconds(10);

    private final VolumeStore store;
    private final Operations<String> operations = new Operations<>(() -> {});
    private final Set<VolumeKey> unclean = ConcurrentHashMap.newKeySet();
    private Set<VolumeKey> known = Set.of();
    private long checkedNanos = System.nanoTime();
    private volatile Set<String> unfinishedJobs = Set.of();
    private volatile @Nullable String problem;
    private volatile @Nullable PoolListing listing;

    CephMonitor(VolumeStore store) {
        this.store = store;
    }

    /** Why volumes in Ceph may hang; null if nothing is known. */
    @Nullable String problem() {
        return problem;
    }

    /**
     * Starts what is due. Call it before the listed jobs start.
     *
     * @param volumes those in Ceph that are mounted
     * @param held one in Ceph that a task has or waits for, if any
     */
    void reconcile(Set<VolumeKey> volumes, @Nullable VolumeKey held, Set<String> jobs) {
        boolean ended = !jobs.containsAll(unfinishedJobs);
        unfinishedJobs = jobs;
        volumes.stream().filter(key -> ended || !known.contains(key)).forEach(unclean::add);
        known = volumes;
        if (!unclean.isEmpty()) {
            operations.start("clean", this::clean);
        }
        if (held == null) {
            problem = null;
        } else if (System.nanoTime() - checkedNanos >= INTERVAL.toNanos()) {
            checkedNanos = System.nanoTime();
            operations.start("check", () -> problem = store.cephProblem(held));
        }
    }

    /** The answer to a request; null while the pool is being read. */
    @Nullable PoolListing listing(@Nullable Long request) {
        PoolListing last = listing;
        if (request == null) {
            listing = null;
        } else if (last != null && last.request() == request) {
            return last;
        } else {
            operations.start("list", () -> listing = store.listPool(request));
        }
        return null;
    }

    /** Ends the clients of the volumes that the worker has open, and that another one has taken. */
    void abortFenced(List<DesiredVolume> listed) throws IOException {
        Set<VolumeKey> own = listed.stream()
                .filter(each -> each.intent() != DesiredVolume.Intent.DELETE)
                .map(DesiredVolume::key)
                .collect(Collectors.toSet());
        for (VolumeKey key : store.keys()) {
            CephDisk disk = store.cephDisk(key);
            if (disk.hasMapping() && (!own.contains(key) || disk.isOutdated())) {
                operations.start("abort " + disk.name(), disk::abortIfFenced);
            }
        }
        operations.cancel(name -> name.startsWith("abort ") && !operations.isRunning(name));
    }

    private void clean() throws IOException, InterruptedException {
        for (VolumeKey key : List.copyOf(unclean)) {
            unclean.remove(key);
            store.copies().removeShared(key, job -> !unfinishedJobs.contains(job));
        }
    }

    void stop() throws InterruptedException {
        operations.stop();
    }
}
