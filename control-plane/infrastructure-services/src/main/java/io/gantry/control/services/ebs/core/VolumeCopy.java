package io.gantry.control.services.ebs.core;

import io.gantry.common.model.WorkerId;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * Reserves space for one generation of a volume on one worker. All accounts and regions share these rows, as they share
 * the workers of the Fargate pool.
 *
 * @param capacityGib the worker's space for volumes, when the copy was last attached
 * @param pool the Ceph pool that has it, in which case it takes no space on the worker
 */
public record VolumeCopy(
        Key key,
        int sizeGib,
        long capacityGib,
        Role role,
        @Nullable String pool) {
    /** Orders the copies by worker. */
    public record Key(WorkerId worker, String volumeId, long generation) implements Comparable<Key> {
        private static final Comparator<Key> ORDER =
                Comparator.comparing(Key::worker).thenComparing(Key::volumeId).thenComparingLong(Key::generation);

        @Override
        public int compareTo(Key other) {
            return ORDER.compare(this, other);
        }
    }

    /** What becomes of the data. */
    public enum Role {
        CURRENT,
        /** A snapshot has all of it; deleted once a later generation is ready. */
        MOVED,
        /** It may have writes that no snapshot has; kept until the volume is deleted. */
        ABANDONED,
        DELETING
    }

    VolumeCopy as(Role next) {
        return new VolumeCopy(key, sizeGib, capacityGib, next, pool);
    }

    VolumeCopy sized(int next) {
        return new VolumeCopy(key, next, capacityGib, role, pool);
    }
}
