package io.gantry.simulator.engine;

import io.gantry.common.acs.AcsMessage.GantryVolumeMessage;
import io.gantry.common.acs.AcsMessage.GantryVolumeStatusMessage;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.check.Check;
import io.gantry.common.time.Timers;
import io.gantry.common.volume.DesiredVolume;
import io.gantry.common.volume.JobStatus;
import io.gantry.common.volume.ResticSnapshot;
import io.gantry.common.volume.VolumeJob;
import io.gantry.common.volume.VolumeKey;
import io.gantry.common.volume.VolumeStatus;
import io.gantry.simulator.time.Program;
import io.gantry.worker.WorkerLogic;
import io.gantry.worker.core.LocalTask;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Models the volumes on a worker's disk and their snapshots, as the worker's {@code Volumes} keeps them. */
final class SimulatedVolumes {
    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final int ROUNDS_PER_REPORT = 5;
    private static final Duration MOUNT_POLL = Duration.ofMillis(500);
    private static final int MAX_UNLISTED_POLLS = 240;
    private static final String MISSING = "the volume is missing on the worker";

    private final SplittableRandom random;
    private final Map<String, DataVolume> snapshots;
    private final Map<VolumeKey, Stored> disk = new LinkedHashMap<>();
    private final Map<String, JobStatus> results = new HashMap<>();
    private @Nullable Reconciler reconciler;

    private record Stored(DataVolume files, long sizeBytes) {}

    SimulatedVolumes(SplittableRandom random, Map<String, DataVolume> snapshots) {
        this.random = random;
        this.snapshots = snapshots;
    }

    Stream<DataVolume> all() {
        return disk.values().stream().map(Stored::files);
    }

    void erase() {
        disk.clear();
        results.clear();
    }

    /** The volume of a task that has mounted it. */
    DataVolume of(AcsTask task) {
        return Check.present(disk.get(keyOf(task)), task.arn()).files();
    }

    private static @Nullable VolumeKey keyOf(AcsTask task) {
        return task.volumes().stream()
                .flatMap(volume -> Stream.ofNullable(volume.ebsKey()))
                .findFirst()
                .orElse(null);
    }

    void start(WorkerLogic worker, Program program) {
        var started = new Reconciler(worker, program.loop());
        reconciler = started;
        worker.sendVolumesTo(started::update);
        started.repeat(0);
    }

    void mount(String taskArn, Runnable mounted, Consumer<String> failed) {
        Reconciler current = Check.present(reconciler, "worker");
        current.loop.run(() -> current.mount(taskArn, 0, mounted, failed));
    }

    /** What one process of the worker knows and does. */
    private final class Reconciler {
        private final WorkerLogic worker;
        private final Timers loop;
        private final Map<VolumeKey, String> holders = new HashMap<>();
        private @Nullable GantryVolumeMessage desired;
        private GantryVolumeStatusMessage status = new GantryVolumeStatusMessage(List.of(), List.of(), 0);

        Reconciler(WorkerLogic worker, Timers loop) {
            this.worker = worker;
            this.loop = loop;
            worker.state().open().values().forEach(task -> {
                VolumeKey key = neededBy(task.arn());
                if (key != null && task.containers().stream().anyMatch(each -> each.runtimeId() != null)) {
                    holders.putIfAbsent(key, task.arn());
                }
            });
        }

        private @Nullable VolumeKey neededBy(String taskArn) {
            LocalTask task = worker.state().open().get(taskArn);
            return task == null || task.stoppedAtMillis() != null ? null : keyOf(task.spec());
        }

        private @Nullable String holder(VolumeKey key) {
            return holders.computeIfPresent(key, (_, arn) -> neededBy(arn) == null ? null : arn);
        }

        void update(GantryVolumeMessage message) {
            desired = message;
            reconcile(true);
        }

        void repeat(int round) {
            reconcile(round % ROUNDS_PER_REPORT == 0);
            loop.after(INTERVAL, () -> repeat(round + 1));
        }

        private void reconcile(boolean reportsAnyway) {
            GantryVolumeMessage latest = desired;
            var statuses = new LinkedHashMap<VolumeKey, VolumeStatus>();
            disk.forEach((key, stored) -> statuses.put(key, available(key, stored)));
            List<JobStatus> jobs = List.of();
            if (latest != null) {
                jobs = latest.jobs().stream().map(this::run).toList();
                results.keySet().retainAll(jobs.stream().map(JobStatus::id).toList());
                latest.volumes().forEach(volume -> statuses.put(volume.key(), reconcile(volume)));
            }
            var next = new GantryVolumeStatusMessage(List.copyOf(statuses.values()), jobs, 1L << 40);
            if (latest != null && (reportsAnyway || !next.equals(status))) {
                worker.report(next);
            }
            status = next;
        }

        private VolumeStatus available(VolumeKey key, Stored stored) {
            String holder = holder(key);
            LocalTask task = holder == null ? null : worker.state().open().get(holder);
            return new VolumeStatus(key, VolumeStatus.State.AVAILABLE, stored.sizeBytes(), holder, null)
                    .with(new VolumeStatus.Local(
                            false, task == null ? null : task.spec().family(), new VolumeStatus.Changes(null)));
        }

        private VolumeStatus reconcile(DesiredVolume volume) {
            VolumeKey key = volume.key();
            Stored stored = disk.get(key);
            if (stored == null) {
                return switch (volume.intent()) {
                    case CREATE -> create(volume);
                    case KEEP -> new VolumeStatus(key, VolumeStatus.State.MISSING, 0, holder(key), MISSING);
                    case DELETE -> new VolumeStatus(key, VolumeStatus.State.DELETED, 0, holder(key), null);
                };
            }
            if (volume.intent() == DesiredVolume.Intent.DELETE && holder(key) == null) {
                disk.remove(key);
            } else if (stored.sizeBytes() < volume.sizeBytes()) {
                disk.put(key, new Stored(stored.files(), volume.sizeBytes()));
            }
            return available(key, stored);
        }

        private VolumeStatus create(DesiredVolume volume) {
            ResticSnapshot source = volume.source();
            DataVolume files = source == null ? new DataVolume() : snapshots.get(source.id());
            if (files == null) {
                return new VolumeStatus(volume.key(), VolumeStatus.State.FAILED, 0, null, "the snapshot is missing");
            }
            if (random.nextBoolean()) {
                disk.put(volume.key(), new Stored(files.snapshot(), volume.sizeBytes()));
            }
            return new VolumeStatus(volume.key(), VolumeStatus.State.CREATING, 0, null, null);
        }

        private JobStatus run(VolumeJob job) {
            return results.computeIfAbsent(job.id(), id -> {
                VolumeKey key = job.volume();
                if (key == null) {
                    snapshots.remove(job.snapshotId());
                    return new JobStatus(id, JobStatus.State.SUCCEEDED, null, 0, 0, null);
                }
                Stored stored = disk.get(key);
                if (stored == null) {
                    return new JobStatus(id, JobStatus.State.FAILED, null, 0, 0, MISSING);
                }
                String resticId = "%064x".formatted(random.nextLong(Long.MAX_VALUE));
                snapshots.put(resticId, stored.files().snapshot());
                return new JobStatus(id, JobStatus.State.SUCCEEDED, resticId, 1, 1, null);
            });
        }

        void mount(String taskArn, int polls, Runnable mounted, Consumer<String> failed) {
            LocalTask task = worker.state().open().get(taskArn);
            VolumeKey key = task == null ? null : keyOf(task.spec());
            if (task == null || task.stoppedAtMillis() != null) {
                failed.accept("the task has stopped");
                return;
            }
            if (key == null) {
                mounted.run();
                return;
            }
            VolumeStatus.State state = status.volumes().stream()
                    .filter(each -> each.key().equals(key))
                    .map(VolumeStatus::state)
                    .findFirst()
                    .orElse(polls > MAX_UNLISTED_POLLS ? VolumeStatus.State.MISSING : VolumeStatus.State.CREATING);
            if (state != VolumeStatus.State.AVAILABLE && state != VolumeStatus.State.CREATING) {
                failed.accept(key.id() + ": " + MISSING);
            } else if (disk.containsKey(key) && (holder(key) == null || taskArn.equals(holder(key)))) {
                holders.put(key, taskArn);
                mounted.run();
            } else {
                loop.after(MOUNT_POLL, () -> mount(taskArn, polls + 1, mounted, failed));
            }
        }
    }
}
