package io.gantry.control.services.kms.core;

import io.gantry.control.aws.core.EncryptedValues;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A key without its material.
 *
 * @param deletionAtMillis 0 unless it is pending deletion
 * @param schedule null unless it rotates automatically
 * @param rotations oldest first; each added a version of material to version 0
 */
public record StoredKey(
        String description,
        String policy,
        boolean enabled,
        long deletionAtMillis,
        @Nullable RotationSchedule schedule,
        List<Rotation> rotations)
        implements EncryptedValues.Owner {
    /** Automatic rotation, counted from when it was enabled or last happened. */
    public record RotationSchedule(int periodDays, long sinceMillis) {
        public long nextAtMillis() {
            return sinceMillis + Duration.ofDays(periodDays).toMillis();
        }
    }

    /** A completed rotation. */
    public record Rotation(long atMillis, boolean onDemand) {}

    public StoredKey {
        rotations = List.copyOf(rotations);
    }

    public static StoredKey of(String description, String policy) {
        return new StoredKey(description, policy, true, 0, null, List.of());
    }

    @Override
    public List<String> versionIds() {
        return IntStream.rangeClosed(0, currentVersion())
                .mapToObj(Integer::toString)
                .toList();
    }

    public int currentVersion() {
        return rotations.size();
    }

    public boolean pendingDeletion() {
        return deletionAtMillis != 0;
    }

    /** When it rotates next; 0 for never. */
    public long rotationDueAtMillis() {
        return enabled && schedule != null ? schedule.nextAtMillis() : 0;
    }

    public StoredKey withDescription(String changed) {
        return new StoredKey(changed, policy, enabled, deletionAtMillis, schedule, rotations);
    }

    public StoredKey withPolicy(String changed) {
        return new StoredKey(description, changed, enabled, deletionAtMillis, schedule, rotations);
    }

    public StoredKey withEnabled(boolean changed) {
        return new StoredKey(description, policy, changed, deletionAtMillis, schedule, rotations);
    }

    /** Schedules the deletion, or cancels it with 0. Both leave the key disabled. */
    public StoredKey withDeletionAt(long millis) {
        return new StoredKey(description, policy, false, millis, schedule, rotations);
    }

    public StoredKey withSchedule(@Nullable RotationSchedule changed) {
        return new StoredKey(description, policy, enabled, deletionAtMillis, changed, rotations);
    }

    /** A rotation on demand does not move the schedule. */
    public StoredKey rotated(long nowMillis, boolean onDemand) {
        var all = new ArrayList<>(rotations);
        all.add(new Rotation(nowMillis, onDemand));
        RotationSchedule next =
                onDemand || schedule == null ? schedule : new RotationSchedule(schedule.periodDays(), nowMillis);
        return new StoredKey(description, policy, enabled, deletionAtMillis, next, all);
    }
}
