package io.gantry.worker.storage;

import io.gantry.common.acs.AcsTask;
import io.gantry.worker.linux.DiskSpace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stops a task that exceeds its ephemeral storage, and the largest growing one on a disk that is nearly full. */
public final class StorageMonitor implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(StorageMonitor.class);

    /** Stops a task at once. */
    public interface Stopper {
        void stop(String taskArn, Collection<String> containerIds, String reason);
    }

    private static final class Task {
        final String arn;
        final long limitBytes;
        final Set<String> containerIds = ConcurrentHashMap.newKeySet();
        final Set<Path> directories = ConcurrentHashMap.newKeySet();
        volatile boolean hasNewDirectories;

        volatile @Nullable StorageUsage usage;

        boolean stopping;
        DiskPressure pressure = DiskPressure.NONE;

        Task(String arn, long limitBytes) {
            this.arn = arn;
            this.limitBytes = limitBytes;
        }

        long bytes() {
            StorageUsage last = usage;
            return last == null ? 0 : last.bytes();
        }
    }

    private final Map<String, Task> tasks = new ConcurrentHashMap<>();
    private final Stopper stopper;
    private final Function<Path, @Nullable DiskSpace> space;
    private final ScheduledExecutorService rounds = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("storage").factory());

    public StorageMonitor(Stopper stopper, Function<Path, @Nullable DiskSpace> space) {
        this.stopper = stopper;
        this.space = space;
    }

    public void start() {
        var _ = rounds.scheduleWithFixedDelay(this::check, 1, 1, TimeUnit.SECONDS);
    }

    /** Counts a container's directories towards its task's limit; {@link #release} empties them. */
    public void add(String taskArn, long limitBytes, String containerId, List<Path> directories) {
        if (!directories.isEmpty()) {
            Task task = tasks.computeIfAbsent(taskArn, _ -> new Task(taskArn, limitBytes));
            task.containerIds.add(containerId);
            task.directories.addAll(directories);
            task.hasNewDirectories = true;
        }
    }

    /** As last measured; 0 for a task that is not monitored. */
    public long usedBytes(String taskArn) {
        Task task = tasks.get(taskArn);
        return task == null ? 0 : task.bytes();
    }

    /** Frees the space of a task whose containers have ended; they stay for hours, for their logs. */
    public void release(String taskArn) throws InterruptedException {
        Task task = tasks.get(taskArn);
        try {
            if (task != null) {
                TaskFiles.deleteContents(task.directories);
            }
        } catch (IOException failure) {
            log.atWarn().setCause(failure).addKeyValue("task", taskArn).log("cannot free ephemeral storage");
        } finally {
            tasks.remove(taskArn);
        }
    }

    void check() {
        try {
            List<Task> fillingTheDisk =
                    tasks.values().stream().filter(this::check).toList();
            // The space of a task that is stopping is about to be free.
            if (fillingTheDisk.stream().allMatch(task -> !task.stopping)) {
                fillingTheDisk.stream()
                        .max(Comparator.comparingLong(Task::bytes))
                        .ifPresent(this::stopForFullDisk);
            }
        } catch (RuntimeException failure) {
            log.atWarn().setCause(failure).log("cannot check ephemeral storage");
        }
    }

    private void stopForFullDisk(Task task) {
        stop(task, "the worker's disk is nearly full, and the task uses %d MiB".formatted(task.bytes() >> 20));
    }

    /** Enforces the task's limit, and tells whether it is filling a disk that is nearly full. */
    private boolean check(Task task) {
        List<DiskSpace> disks =
                task.directories.stream().map(space).filter(Objects::nonNull).toList();
        if (disks.isEmpty()) {
            // Its containers were removed.
            if (!task.hasNewDirectories) {
                tasks.remove(task.arn);
            }
            return false;
        }
        DiskPressure pressure = DiskPressure.of(disks);
        long now = System.nanoTime();
        StorageUsage usage = task.usage == null ? null : task.usage.withFreeBytes(pressure.freeBytes());
        if (usage == null || task.hasNewDirectories || usage.needsMeasuring(task.limitBytes, pressure, now)) {
            task.hasNewDirectories = false;
            usage = StorageUsage.measured(measure(task), pressure.freeBytes(), now);
        }
        boolean fills = pressure.isCausedBy(usage.bytes(), usage.bytes() > task.bytes(), task.pressure);
        task.pressure = pressure;
        task.usage = usage;
        if (!task.stopping && usage.bytes() > task.limitBytes) {
            stop(
                    task,
                    "the task uses %d MiB of ephemeral storage, and its limit is %d MiB"
                            .formatted(usage.bytes() >> 20, task.limitBytes >> 20));
        }
        return fills || (task.stopping && usage.bytes() > pressure.reserveBytes());
    }

    private static long measure(Task task) {
        try {
            return TaskFiles.bytes(task.containerIds, task.directories);
        } catch (IOException failure) {
            log.atWarn().setCause(failure).addKeyValue("task", task.arn).log("cannot measure ephemeral storage");
            return task.bytes();
        }
    }

    private void stop(Task task, String reason) {
        task.stopping = true;
        stopper.stop(task.arn, task.containerIds, AcsTask.STORAGE_ERROR + reason);
    }

    @Override
    public void close() {
        rounds.shutdownNow();
    }
}
