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
 * @param unlocked whether it is encrypted, and the kernel has its key
 * @param taskArn the task that has it
 * @param snapshotting whether a snapshot of it is unfinished
 */
record LocalVolume(
        VolumeKey key,
        @Nullable DesiredVolume desired,
        @Nullable Long sizeBytes,
        boolean mounted,
        boolean unlocked,
        @Nullable String taskArn,
        boolean snapshotting) {

    enum Step {
        NONE,
        CREATE,
        GROW,
        UNMOUNT,
        LOCK,
        DELETE
    }

    boolean is(Intent intent) {
        return desired != null && desired.intent() == intent;
    }

    Step next() {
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
        return unlocked && !snapshotting ? Step.LOCK : Step.NONE;
    }

    /** The status, given the failure of the {@link #next} step. */
    VolumeStatus status(@Nullable Failure failure) {
        String error = failure == null ? null : failure.message();
        if (sizeBytes != null) {
            return new VolumeStatus(key, State.AVAILABLE, sizeBytes, taskArn, error);
        }
        if (is(Intent.CREATE)) {
            boolean failed = failure != null && failure.permanent();
            return new VolumeStatus(key, failed ? State.FAILED : State.CREATING, 0, null, error);
        }
        return is(Intent.DELETE)
                ? new VolumeStatus(key, State.DELETED, 0, taskArn, null)
                : new VolumeStatus(key, State.MISSING, 0, taskArn, "the volume is missing on the worker");
    }
}
