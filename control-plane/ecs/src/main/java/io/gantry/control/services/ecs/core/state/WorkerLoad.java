package io.gantry.control.services.ecs.core.state;

import io.gantry.common.model.HostPort;
import io.gantry.common.model.Resources;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * The resources, ports and GPUs that a worker's tasks reserve, and their counts.
 *
 * @param used what placed tasks have set aside and not yet given back
 * @param usedPorts fixed host ports of those tasks
 * @param usedGpus ids of GPUs of those tasks, also of some that the container instance no longer has
 * @param groups how many of its tasks are of which group
 */
public record WorkerLoad(
        Resources used, List<HostPort> usedPorts, TaskCounts tasks, List<String> usedGpus, Groups groups) {
    static final WorkerLoad NONE = new WorkerLoad(Resources.NONE, List.of(), TaskCounts.NONE, List.of(), Groups.NONE);

    public WorkerLoad {
        usedPorts = List.copyOf(usedPorts);
        usedGpus = List.copyOf(usedGpus);
    }

    WorkerLoad plus(Footprint footprint, Collection<String> gpus) {
        return new WorkerLoad(
                used.plus(footprint.resources()),
                joined(usedPorts, footprint.ports()),
                tasks,
                joined(usedGpus, gpus),
                groups);
    }

    /** Most tasks have neither fixed ports nor GPUs. */
    private static <T> List<T> joined(List<T> some, Collection<T> more) {
        if (more.isEmpty()) {
            return some;
        }
        var all = new ArrayList<>(some);
        all.addAll(more);
        return all;
    }

    WorkerLoad minus(Footprint footprint, Collection<String> gpus) {
        var ports = new ArrayList<>(usedPorts);
        footprint.ports().forEach(ports::remove);
        var devices = new ArrayList<>(usedGpus);
        gpus.forEach(devices::remove);
        return new WorkerLoad(used.minus(footprint.resources()), ports, tasks, devices, groups);
    }

    WorkerLoad moving(Task.Status before, Task.Status after) {
        return new WorkerLoad(used, usedPorts, tasks.moving(before, after), usedGpus, groups);
    }

    WorkerLoad with(Groups next) {
        return new WorkerLoad(used, usedPorts, tasks, usedGpus, next);
    }
}
