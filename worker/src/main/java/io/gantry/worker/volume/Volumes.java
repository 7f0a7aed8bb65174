package io.gantry.worker.volume;

import io.gantry.common.acs.AcsMessage.GantryVolumeMessage;
import io.gantry.common.acs.AcsMessage.GantryVolumeStatusMessage;
import io.gantry.common.model.HostGuarantee;
import io.gantry.common.volume.DesiredVolume;
import io.gantry.common.volume.JobStatus;
import io.gantry.common.volume.PoolListing;
import io.gantry.common.volume.VolumeJob;
import io.gantry.common.volume.VolumeKey;
import io.gantry.common.volume.VolumeStatus;
import io.gantry.worker.core.AgentState;
import io.gantry.worker.efs.SharedDirectory;
import io.gantry.worker.runtime.Executables;
import io.gantry.worker.runtime.NamedFailureException;
import io.gantry.worker.runtime.TaskVolumes;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A worker's volumes and jobs: reconciles them with the control plane's latest message, reports their status and mounts
 * volumes for tasks. It has no thread and no file until it is first used.
 */
public final class Volumes implements TaskVolumes, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Volumes.class);
    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);
    private static final Duration MOUNT_POLL = Duration.ofMillis(100);

    /** A task may arrive before the message that lists its volume. */
    private static final Duration MAX_UNLISTED_TIME = Duration.ofMinutes(2);

    private static final GantryVolumeMessage NOTHING = new GantryVolumeMessage(List.of(), List.of());

    private final VolumeStore store;
    private final Attachments attachments;
    private final VolumeReconciler volumes;
    private final Jobs jobs;
    private final CephMonitor ceph;

    /** Why a task waits for the mount of a volume in Ceph. */
    private final Map<VolumeKey, String> mountFailures = new ConcurrentHashMap<>();

    private final Consumer<GantryVolumeStatusMessage> reports;
    private final Semaphore changes = new Semaphore(0);
    private final AtomicBoolean answerDue = new AtomicBoolean();
    private final AtomicBoolean started = new AtomicBoolean();
    private final Thread thread = Thread.ofPlatform().daemon().name("volumes").unstarted(this::run);
    private volatile @Nullable GantryVolumeMessage desired;

    /** The latest message whose epochs are stored. */
    private volatile @Nullable GantryVolumeMessage adopted;

    private volatile GantryVolumeStatusMessage status = new GantryVolumeStatusMessage(List.of(), List.of(), 0);
    private long reportedNanos;

    /**
     * Takes over the volumes of an earlier worker process.
     *
     * @param shared holds the EFS file systems
     * @param endpoints of the nodes, which serve the restic repositories
     * @param tasks the worker's latest state
     * @param reports called only after the first {@link #update}
     */
    public Volumes(
            VolumeSettings settings,
            SharedDirectory shared,
            List<URI> endpoints,
            @Nullable Path caFile,
            Supplier<AgentState> tasks,
            Consumer<GantryVolumeStatusMessage> reports) {
        this(settings, shared, endpoints, caFile, tasks, reports, new Cryptsetup());
    }

    Volumes(
            VolumeSettings settings,
            SharedDirectory shared,
            List<URI> endpoints,
            @Nullable Path caFile,
            Supplier<AgentState> tasks,
            Consumer<GantryVolumeStatusMessage> reports,
            BlockEncryption encryption) {
        this.reports = reports;
        store = new VolumeStore(settings, encryption);
        attachments = new Attachments(tasks);
        var restic = new Restic(endpoints, caFile, store);
        volumes = new VolumeReconciler(store, restic, attachments, changes::release);
        ceph = new CephMonitor(store);
        jobs = new Jobs(store, attachments, restic, shared, changes::release);
        if (Files.exists(settings.directory())) {
            start();
        }
    }

    /** The attributes that say what this machine can do. */
    public static List<String> capabilities(boolean hasContainerEngine) {
        List<String> names = new ArrayList<>();
        if (hasContainerEngine && LoopMounts.unsupportedReason() == null) {
            names.add(GantryVolumeMessage.CAPABILITY);
            if (Cryptsetup.isAvailable()) {
                names.add(HostGuarantee.VOLUME_ENCRYPTION.capability());
            }
        }
        if (Executables.find("restic") != null) {
            names.add(GantryVolumeMessage.BACKUP_CAPABILITY);
        }
        return names;
    }

    /** Identifies the Ceph cluster and pool of new volumes; null without one. */
    public @Nullable String cephPool() {
        return store.cephPool();
    }

    /** Takes the desired state; returns at once. */
    public void update(GantryVolumeMessage message) {
        desired = message;
        answerDue.set(true);
        start();
        changes.release();
    }

    private void start() {
        if (!started.getAndSet(true)) {
            thread.start();
        }
    }

    private void run() {
        boolean recovered = false;
        try {
            while (true) {
                boolean idle = false;
                try {
                    if (!recovered) {
                        recovered = true;
                        store.recover();
                    }
                    idle = reconcile();
                } catch (IOException | RuntimeException failure) {
                    log.atWarn().addKeyValue("error", failure.toString()).log("cannot reconcile volumes");
                }
                if (idle) {
                    changes.acquire();
                } else if (!changes.tryAcquire(INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
                    continue;
                }
                changes.drainPermits();
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns whether there are no volumes and no jobs. */
    private boolean reconcile() throws IOException, InterruptedException {
        boolean answer = answerDue.getAndSet(false);
        GantryVolumeMessage latest = desired;
        GantryVolumeMessage message = latest == null ? NOTHING : latest;
        store.adopt(message.volumes());
        adopted = latest;
        List<JobStatus> results = latest == null ? List.of() : reconcileJobs(latest);
        Set<VolumeKey> snapshotting = new HashSet<>();
        for (int i = 0; i < results.size(); i++) {
            VolumeKey volume = message.jobs().get(i).volume();
            if (volume != null && results.get(i).state() == JobStatus.State.RUNNING) {
                snapshotting.add(volume);
            }
        }
        List<VolumeStatus> present = volumes.reconcile(message.volumes(), snapshotting, this::problemOf);
        Long poolRequest = store.cephPool() == null ? null : message.poolRequest();
        PoolListing pool = ceph.listing(poolRequest);
        boolean changed = !present.equals(status.volumes())
                || !results.equals(status.jobs())
                || !Objects.equals(pool, status.pool());
        status = new GantryVolumeStatusMessage(present, results, store.freeBytes(), pool);
        if (latest != null && (answer || changed || System.nanoTime() - reportedNanos >= REPORT_INTERVAL.toNanos())) {
            reportedNanos = System.nanoTime();
            reports.accept(status);
        }
        return present.isEmpty() && results.isEmpty() && poolRequest == null;
    }

    private @Nullable String problemOf(VolumeKey key) {
        String failure = mountFailures.get(key);
        return failure != null ? failure : ceph.problem();
    }

    private List<JobStatus> reconcileJobs(GantryVolumeMessage message) throws IOException, InterruptedException {
        var unprobed = new HashSet<VolumeKey>();
        var mounted = new HashSet<VolumeKey>();
        VolumeKey held = null;
        for (DesiredVolume volume : message.volumes()) {
            VolumeKey key = volume.key();
            if (store.needsProbe(volume)) {
                unprobed.add(key);
            } else if (store.isShared(key)) {
                held = attachments.holder(key) == null ? held : key;
                if (store.hasMountPoint(key)) {
                    mounted.add(key);
                }
            }
        }
        ceph.reconcile(mounted, held, message.jobs().stream().map(VolumeJob::id).collect(Collectors.toSet()));
        ceph.abortFenced(message.volumes());
        return jobs.reconcile(message.jobs(), unprobed);
    }

    @Override
    public Map<String, Path> mount(String taskArn) throws InterruptedException {
        Map<String, VolumeKey> keys = attachments.volumesOf(taskArn);
        Map<String, Path> points = new HashMap<>();
        if (keys.isEmpty()) {
            return points;
        }
        try {
            long began = System.nanoTime();
            while (!areAvailable(keys, Duration.ofNanos(System.nanoTime() - began))
                    || !attachments.attach(taskArn, keys.values())
                    || !mountAll(taskArn, keys.values(), Duration.ofNanos(System.nanoTime() - began))) {
                Thread.sleep(MOUNT_POLL);
                if (attachments.volumesOf(taskArn).isEmpty()) {
                    throw new VolumeException("the task has stopped");
                }
            }
            for (var volume : keys.entrySet()) {
                points.put(volume.getKey(), store.mountPoint(volume.getValue()));
            }
            return points;
        } catch (IOException failure) {
            throw new NamedFailureException(
                    "ResourceInitializationError", "failed to mount an EBS volume: " + failure.getMessage(), failure);
        } finally {
            keys.values().forEach(mountFailures::remove);
            changes.release();
        }
    }

    /** False while a volume waits for Ceph, or for its passphrase, as after a reboot until a node answers. */
    private boolean mountAll(String taskArn, Collection<VolumeKey> keys, Duration waited)
            throws IOException, InterruptedException {
        GantryVolumeMessage latest = adopted;
        for (VolumeKey key : keys) {
            DesiredVolume listed = latest == null
                    ? null
                    : latest.volumes().stream()
                            .filter(each -> each.key().equals(key))
                            .findFirst()
                            .orElse(null);
            boolean granted = listed != null
                    && listed.shared() != null
                    && taskArn.endsWith("/" + listed.shared().task());
            try {
                if (latest != null && !granted && store.isShared(key)) {
                    throw new VolumeException(
                            VolumeException.Retry.ALWAYS, "the control plane has not given the volume to this task");
                }
                // The task has attached the volume, so it stays mounted after the copy.
                if (store.isShared(key) || !store.copies().isCopyingMounted(key)) {
                    store.locked(key, () -> store.mount(key, listed == null ? null : listed.passphrase()));
                }
            } catch (VolumeException failure) {
                if (failure.retry() != VolumeException.Retry.ALWAYS
                        || (latest != null && !granted && waited.compareTo(MAX_UNLISTED_TIME) >= 0)) {
                    throw failure;
                }
                if (granted) {
                    mountFailures.put(key, String.valueOf(failure.getMessage()));
                    Thread.sleep(INTERVAL);
                }
                return false;
            }
        }
        return true;
    }

    /** False while a volume may still become available; throws if one will not. */
    private boolean areAvailable(Map<String, VolumeKey> keys, Duration waited) throws VolumeException {
        boolean available = true;
        for (VolumeKey key : keys.values()) {
            VolumeStatus volume = status.volumes().stream()
                    .filter(each -> each.key().equals(key))
                    .findFirst()
                    .orElse(null);
            if (volume == null && waited.compareTo(MAX_UNLISTED_TIME) > 0) {
                throw new VolumeException(key.id() + ": the volume is missing on the worker");
            }
            available &= volume != null
                    && switch (volume.state()) {
                        case AVAILABLE -> true;
                        case CREATING -> false;
                        case DELETED -> throw new VolumeException(key.id() + ": the volume was deleted");
                        case FAILED, MISSING -> throw new VolumeException(key.id() + ": " + volume.error());
                    };
        }
        return available;
    }

    @Override
    public void release() {
        if (!status.volumes().isEmpty()) {
            changes.release();
        }
    }

    /** Cancels the jobs. Volumes stay mounted, as their containers run on. */
    @Override
    public void close() {
        thread.interrupt();
        try {
            if (started.getAndSet(true)) {
                thread.join(INTERVAL.toMillis());
            }
            jobs.stop();
            ceph.stop();
            volumes.stop();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
