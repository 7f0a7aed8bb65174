package io.gantry.worker.volume;

import io.gantry.common.volume.DesiredVolume;
import io.gantry.common.volume.DesiredVolume.Intent;
import io.gantry.common.volume.VolumeKey;
import io.gantry.common.volume.VolumeStatus;
import io.gantry.worker.volume.LocalVolume.Step;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Starts the next step of each volume in the background. */
final class VolumeReconciler {
    private final VolumeStore store;
    private final Restic restic;
    private final Attachments attachments;
    private final Operations<Work> operations;

    private record Work(VolumeKey key, Step step) {}

    VolumeReconciler(VolumeStore store, Restic restic, Attachments attachments, Runnable onChange) {
        this.store = store;
        this.restic = restic;
        this.attachments = attachments;
        operations = new Operations<>(onChange);
    }

    /** Returns the statuses of the listed volumes and of all others on the disk. */
    List<VolumeStatus> reconcile(
            List<DesiredVolume> listed, Set<VolumeKey> snapshotting, Function<VolumeKey, @Nullable String> cephProblem)
            throws IOException {
        Map<VolumeKey, @Nullable DesiredVolume> all = new LinkedHashMap<>();
        store.keys().forEach(key -> all.put(key, null));
        listed.forEach(volume -> all.put(volume.key(), volume));
        List<VolumeStatus> statuses = new ArrayList<>();
        Set<Work> wanted = new HashSet<>();
        for (var entry : all.entrySet()) {
            VolumeKey key = entry.getKey();
            // A volume counts only once its creation has ended, with an fsync or a cancellation.
            boolean creating = operations.isRunning(new Work(key, Step.CREATE));
            LocalVolume volume = observe(key, entry.getValue(), creating, snapshotting.contains(key));
            var work = new Work(key, volume.next());
            VolumeStatus status = volume.status(operations.failure(work), cephProblem.apply(key));
            if (status.state() == VolumeStatus.State.AVAILABLE && !volume.shared()) {
                status = status.with(new VolumeStatus.Local(
                        store.encrypted(key).exists(),
                        attachments.familyOfHolder(key),
                        new VolumeStatus.Changes(store.copies().unchanged().since(key))));
            }
            if (!creating || volume.is(Intent.CREATE)) {
                statuses.add(status);
            }
            wanted.add(work);
            if (work.step() != Step.NONE && status.state() != VolumeStatus.State.FAILED) {
                operations.start(work, () -> store.locked(key, () -> execute(volume)));
            }
        }
        // The other steps are short, and safer to finish.
        operations.cancel(
                work -> !wanted.contains(work) && (work.step() == Step.CREATE || !operations.isRunning(work)));
        return statuses;
    }

    private LocalVolume observe(VolumeKey key, @Nullable DesiredVolume desired, boolean creating, boolean snapshotting)
            throws IOException {
        return new LocalVolume(
                key,
                desired,
                creating ? null : store.sizeBytes(key),
                store.hasMountPoint(key),
                store.isUnlocked(key),
                attachments.holder(key),
                snapshotting,
                store.isShared(key),
                !creating && desired != null && store.needsProbe(desired));
    }

    private void execute(LocalVolume planned) throws IOException, InterruptedException {
        VolumeKey key = planned.key();
        DesiredVolume desired = planned.desired();
        // A task may have taken the volume while this waited for the lock.
        Step step = observe(key, desired, false, planned.snapshotting()).next();
        if (step != planned.next()) {
            return;
        }
        if (step == Step.UNMOUNT) {
            store.unmount(key);
        } else if (step == Step.LOCK) {
            store.lock(key);
        } else if (step == Step.PROBE && desired != null) {
            store.probe(desired);
        } else if (step == Step.FORGET) {
            store.forget(key);
        } else if (step == Step.DELETE) {
            store.delete(key);
        } else if (step == Step.GROW && desired != null) {
            if (attachments.holder(key) == null) {
                // Growing a mounted ext file system needs a capability that root may lack.
                store.unmount(key);
            }
            store.grow(desired);
        } else if (step == Step.CREATE && desired != null) {
            String unsupportedReason = LoopMounts.unsupportedReason();
            if (unsupportedReason != null) {
                throw new VolumeException(unsupportedReason);
            }
            store.create(desired, restic);
        }
    }

    void stop() throws InterruptedException {
        operations.stop();
    }
}
