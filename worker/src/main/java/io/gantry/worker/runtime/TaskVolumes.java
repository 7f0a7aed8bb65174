package io.gantry.worker.runtime;

import io.gantry.common.acs.AcsVolume;
import java.nio.file.Path;
import java.util.Map;

/** Mounts the EBS volumes of tasks. */
public interface TaskVolumes {
    /** For runtimes whose tasks have no such volumes. */
    TaskVolumes NONE = _ -> Map.of();

    /**
     * Mounts the task's volumes unless they are mounted. Blocks while one is being created or another task has it.
     *
     * @return the mount points by {@link AcsVolume#name}
     * @throws NamedFailureException if the task cannot have them
     */
    Map<String, Path> mount(String taskArn) throws InterruptedException;

    /** Unmounts the volumes of tasks that have stopped; returns at once. */
    default void release() {}
}
