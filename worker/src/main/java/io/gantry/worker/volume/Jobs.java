package io.gantry.worker.volume;

import io.gantry.common.acs.AcsJson;
import io.gantry.common.disk.WholeFile;
import io.gantry.common.volume.JobStatus;
import io.gantry.common.volume.JobStatus.State;
import io.gantry.common.volume.ResticSnapshot;
import io.gantry.common.volume.VolumeJob;
import io.gantry.common.volume.VolumeKey;
import io.gantry.worker.efs.SharedDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/** Runs the listed jobs. Their results are kept on disk, so a restart does not repeat them. */
final class Jobs {
    private static final int MAX_RUNNING = 4;

    /** A node whose state lags may list a job again that another no longer listed. */
    private static final Duration RESULT_RETENTION = Duration.ofHours(1);

    private final VolumeStore store;
    private final Attachments attachments;
    private final Restic restic;
    private final DirectoryBackups directories;
    private final Operations<String> operations;
    private final Semaphore slots = new Semaphore(MAX_RUNNING, true);

    Jobs(VolumeStore store, Attachments attachments, Restic restic, SharedDirectory shared, Runnable onChange) {
        this.store = store;
        this.attachments = attachments;
        this.restic = restic;
        directories = new DirectoryBackups(shared, restic);
        operations = new Operations<>(onChange);
    }

    /**
     * Starts and cancels jobs; returns their statuses in the same order.
     *
     * @param unprobed the volumes whose jobs cannot start yet
     */
    List<JobStatus> reconcile(List<VolumeJob> jobs, Set<VolumeKey> unprobed) throws IOException, InterruptedException {
        Set<String> listed = jobs.stream().map(VolumeJob::id).collect(Collectors.toSet());
        operations.cancel(id -> !listed.contains(id));
        List<JobStatus> statuses = new ArrayList<>();
        Set<String> unfinished = new HashSet<>();
        for (VolumeJob job : jobs) {
            // Asked first: a job that ends meanwhile must not be started again.
            boolean running = operations.isRunning(job.id());
            JobStatus status = unlessDiskIsFull(status(job.id()));
            statuses.add(status);
            if (status.state() == State.RUNNING) {
                unfinished.add(job.id());
                if (!running && !awaitsTask(job) && !unprobed.contains(job.volume())) {
                    operations.start(job.id(), () -> run(job));
                }
            }
        }
        for (Path copy : store.copies().all()) {
            String id = copy.getFileName().toString();
            if (!unfinished.contains(id) && !operations.isRunning(id)) {
                VolumeStore.deleteTree(copy);
            }
        }
        Instant expired = Instant.now().minus(RESULT_RETENTION);
        for (Path file : VolumeStore.list(store.path("jobs"))) {
            if (jobs.isEmpty() && Files.getLastModifiedTime(file).toInstant().isBefore(expired)) {
                Files.delete(file);
            }
        }
        return statuses;
    }

    /** Fails a running job whose copy takes space that volumes need. */
    private JobStatus unlessDiskIsFull(JobStatus status) throws IOException {
        if (status.state() != State.RUNNING) {
            return status;
        }
        try {
            store.copies().requireSpaceBeside(status.id());
            return status;
        } catch (VolumeException full) {
            operations.cancel(status.id()::equals);
            // The disk may have no room for the result.
            Files.deleteIfExists(
                    store.path(VolumeStore.COPIES).resolve(status.id()).resolve(VolumeStore.IMAGE));
            var failed = new JobStatus(status.id(), State.FAILED, null, 0, 0, full.getMessage());
            save(failed);
            return failed;
        }
    }

    private void save(JobStatus result) throws IOException {
        WholeFile.write(
                store.directory("jobs").resolve(result.id() + ".json"),
                AcsJson.mapper().writeValueAsBytes(result));
    }

    private boolean awaitsTask(VolumeJob job) {
        VolumeKey volume = job.volume();
        return job.whenUnused() && volume != null && attachments.holder(volume) != null;
    }

    private JobStatus status(String id) throws IOException {
        if (!id.matches("[\\w-]{1,100}")) {
            return new JobStatus(id, State.FAILED, null, 0, 0, "the id of the job is not valid");
        }
        try {
            return AcsJson.mapper()
                    .readValue(Files.readAllBytes(store.path("jobs").resolve(id + ".json")), JobStatus.class);
        } catch (NoSuchFileException | JacksonException noResult) {
            Failure failure = operations.failure(id);
            State state = failure != null && failure.permanent() ? State.FAILED : State.RUNNING;
            return new JobStatus(id, state, null, 0, 0, failure == null ? null : failure.message());
        }
    }

    private void run(VolumeJob job) throws IOException, InterruptedException {
        if (job.kind() == VolumeJob.Kind.SNAPSHOT_VOLUME) {
            VolumeKey volume = require(job.volume(), "volume");
            // This fails without restic, before the volume is copied in vain.
            Programs.command("restic");
            store.locked(volume, () -> store.copies().make(volume, job.id(), job.passphrase()));
            store.copies().export(volume, job.id());
        }
        slots.acquire();
        try {
            Restic.Summary stored = execute(job);
            JobStatus status = stored == null
                    ? new JobStatus(job.id(), State.SUCCEEDED, null, 0, 0, null)
                    : new JobStatus(
                            job.id(),
                            State.SUCCEEDED,
                            stored.snapshotId(),
                            stored.bytesAdded(),
                            stored.bytesProcessed(),
                            null);
            save(status);
        } finally {
            slots.release();
        }
    }

    private Restic.@Nullable Summary execute(VolumeJob job) throws IOException, InterruptedException {
        return switch (job.kind()) {
            case SNAPSHOT_VOLUME ->
                restic.backUpImage(
                        job.repository(),
                        job.id(),
                        store.copies().directory(require(job.volume(), "volume"), job.id()));
            case BACK_UP_DIRECTORY ->
                directories.backUp(job.id(), require(job.directory(), "directory"), job.repository());
            case RESTORE_DIRECTORY -> {
                directories.restore(job.id(), require(job.directory(), "directory"), snapshot(job));
                yield null;
            }
            case FORGET_SNAPSHOT -> {
                restic.forget(snapshot(job));
                yield null;
            }
        };
    }

    private static ResticSnapshot snapshot(VolumeJob job) throws VolumeException {
        return new ResticSnapshot(job.repository(), require(job.snapshotId(), "snapshot"));
    }

    private static <T> T require(@Nullable T member, String name) throws VolumeException {
        if (member == null) {
            throw new VolumeException("the job names no " + name);
        }
        return member;
    }

    void stop() throws InterruptedException {
        operations.stop();
    }
}
