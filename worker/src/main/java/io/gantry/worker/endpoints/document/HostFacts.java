package io.gantry.worker.endpoints.document;

import io.gantry.worker.linux.ClockAccuracy;
import io.gantry.worker.runtime.ContainerRuntime.Storage;
import io.gantry.worker.runtime.TaskNetworks.TaskVpc;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a task's metadata that come from its machine.
 *
 * @param vpc null unless the task uses awsvpc
 */
public record HostFacts(
        @Nullable TaskVpc vpc, Storage storage, @Nullable ClockAccuracy clock) {
    public static final HostFacts NONE = new HostFacts(null, Storage.NONE, null);
}
