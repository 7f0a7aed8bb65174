package io.gantry.worker.volume;

import io.gantry.common.volume.DesiredVolume;
import io.gantry.common.volume.DesiredVolume.Intent;
import io.gantry.common.volume.VolumeKey;
import io.gantry.common.volume.VolumeStatus;
import io.gantry.common.volume.VolumeStatus.State;
import org.jspecify.annotations.Nullable;

/**
 * The desired and actual state of one volume, and its next step; pure.
 *
 * @param desired null if the control plane does not list it
 * @param sizeBytes null if it does not exist
 * @param unlocked whether it is encrypted, and the kernel has its key; or is in Ceph, and open
 * @param taskArn the task that has it
 * @param snapshotting whether a snapshot of it is unfinished
 * @param shared whether it is known to be in Ceph
 * @param unprobed whether it is listed as one in Ceph, which has not said yet if it exists
 */
record LocalVolume(
        VolumeKey key,
        @Nullable DesiredVolume desired,
        @Nullable Long sizeBytes,
        boolean mounted,
        boolean unlocked,
        @Nullable String taskArn,
        boolean snapshotting,
        boolean shared,
        boolean unprobed) {

    enum Step {
        NONE,
        PROBE,
        CREATE,
        GROW,
        UNMOUNT,
        LOCK,
        FORGET,
        DELETE
    }

    boolean is(Intent intent) {
        return desired != null && desired.intent() == intent;
    }

    Step next() {
        if (unprobed) {
            return Step.PROBE;
        }
        if (sizeBytes == null && is(Intent.CREATE)) {
            return Step.CREATE;
        }
        if (sizeBytes != null && desired != null) {
            if (is(Intent.DELETE)) {
                return taskArn == null && !snapshotting ? Step.DELETE : Step.NONE;
            }
            if (sizeBytes < desired.sizeBytes()) {
                return Step.GROW;
            }
        }
        if (taskArn != null) {
            return Step.NONE;
        }
        if (mounted) {
            return Step.UNMOUNT;
        }
        if (snapshotting) {
            return Step.NONE;
        }
        return unlocked ? Step.LOCK : shared && desired == null ? Step.FORGET : Step.NONE;
    }

    /** The status, given the failure of the {@link #next} step, and what is wrong with Ceph. */
    VolumeStatus status(@Nullable Failure failure, @Nullable String cephProblem) {
        DesiredVolume.Shared right = desired == null ? null : desired.shared();
        String error = failure != null ? failure.message() : right != null && taskArn != null ? cephProblem : null;
        Long released = right != null && right.task() == null && taskArn == null && !mounted && !unlocked
                ? right.sinceMillis()
                : null;
        if (unprobed) {
            return new VolumeStatus(key, State.CREATING, 0, null, error, released);
        }
        if (sizeBytes != null) {
            return new VolumeStatus(key, State.AVAILABLE, sizeBytes, taskArn, error, released);
        }
        if (is(Intent.CREATE)) {
            boolean failed = failure != null && failure.permanent();
            return new VolumeStatus(key, failed ? State.FAILED : State.CREATING, 0, null, error, released);
        }
        return is(Intent.DELETE)
                ? new VolumeStatus(key, State.DELETED, 0, taskArn, null)
                : new VolumeStatus(key, State.MISSING, 0, taskArn, "the volume is missing on the worker");
    }
}
