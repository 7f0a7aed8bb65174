package io.gantry.worker.volume;

import io.gantry.common.acs.AcsVolume;
import io.gantry.common.volume.VolumeKey;
import io.gantry.worker.core.AgentState;
import io.gantry.worker.core.LocalTask;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Gives each volume to one task at a time, until all containers of that task have stopped. */
final class Attachments {
    private final Supplier<AgentState> tasks;
    private final Map<VolumeKey, String> holders = new HashMap<>();

    /** Tasks that had containers before a restart keep their volumes. */
    Attachments(Supplier<AgentState> tasks) {
        this.tasks = tasks;
        tasks.get()
                .open()
                .values()
                .filter(task -> task.containers().stream().anyMatch(each -> each.runtimeId() != null))
                .forEach(task -> attach(task.arn(), volumesOf(task.arn()).values()));
    }

    /** The task's EBS volumes by name; none once it has stopped. */
    Map<String, VolumeKey> volumesOf(String taskArn) {
        Map<String, VolumeKey> keys = new LinkedHashMap<>();
        LocalTask task = tasks.get().open().get(taskArn);
        if (task != null && task.stoppedAtMillis() == null) {
            for (AcsVolume volume : task.spec().volumes()) {
                VolumeKey key = volume.ebsKey();
                if (key != null) {
                    keys.put(volume.name(), key);
                }
            }
        }
        return keys;
    }

    /** The family of the task that has a volume. */
    @Nullable String familyOfHolder(VolumeKey key) {
        String holder = holder(key);
        LocalTask task = holder == null ? null : tasks.get().open().get(holder);
        return task == null ? null : task.spec().family();
    }

    synchronized @Nullable String holder(VolumeKey key) {
        return holders.computeIfPresent(key, (_, arn) -> volumesOf(arn).isEmpty() ? null : arn);
    }

    /** Gives the task all of these volumes, or none if another task has one. */
    synchronized boolean attach(String taskArn, Collection<VolumeKey> keys) {
        if (keys.stream().map(this::holder).anyMatch(holder -> holder != null && !holder.equals(taskArn))) {
            return false;
        }
        keys.forEach(key -> holders.put(key, taskArn));
        return true;
    }
}
