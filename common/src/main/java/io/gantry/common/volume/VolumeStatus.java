package io.gantry.common.volume;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

/**
 * A volume as a worker has it.
 *
 * @param sizeBytes the size that it has now
 * @param taskArn the task for which it is mounted; null once that task's containers have stopped
 * @param error why it failed; in other states, the failure that is being retried
 * @param releasedAtMillis for a detached volume in Ceph that the worker has closed, the time at which it was detached
 * @param local null unless it is available, and on the worker's own disk
 */
public record VolumeStatus(
        VolumeKey key,
        State state,
        long sizeBytes,
        @Nullable String taskArn,
        @Nullable String error,
        @Nullable Long releasedAtMillis,
        @Nullable Local local) {

    /**
     * What is known of a volume on the worker's disk. The first two members identify one that the control plane does
     * not know.
     *
     * @param family that of the task for which it is mounted
     * @param changes null from a worker of release 0.4.0
     */
    public record Local(
            boolean encrypted,
            @Nullable String family,
            @Nullable Changes changes) {}

    /**
     * Whether a volume needs a snapshot.
     *
     * @param noneSince the id of the job whose snapshot has all of its writes; null if it may have changed
     */
    public record Changes(@Nullable String noneSince) {}

    public VolumeStatus(
            VolumeKey key,
            State state,
            long sizeBytes,
            @Nullable String taskArn,
            @Nullable String error,
            @Nullable Long releasedAtMillis) {
        this(key, state, sizeBytes, taskArn, error, releasedAtMillis, null);
    }

    public VolumeStatus(VolumeKey key, State state, long sizeBytes, @Nullable String taskArn, @Nullable String error) {
        this(key, state, sizeBytes, taskArn, error, null);
    }

    public VolumeStatus {
        requireNonNull(key, "key");
        requireNonNull(state, "state");
    }

    public VolumeStatus with(Local details) {
        return new VolumeStatus(key, state, sizeBytes, taskArn, error, releasedAtMillis, details);
    }

    /** The states of a volume on a worker. */
    public enum State {
        CREATING,
        /** Complete, and mounted or not. */
        AVAILABLE,
        /** It could not be created, and is not tried again while it stays listed. */
        FAILED,
        /** It should exist and does not. */
        MISSING,
        /** Its deletion was ordered, and no data is left. */
        DELETED
    }
}
