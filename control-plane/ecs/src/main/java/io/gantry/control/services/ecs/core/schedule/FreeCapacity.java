package io.gantry.control.services.ecs.core.schedule;

import io.gantry.common.model.HostPort;
import io.gantry.common.model.Resources;
import io.gantry.control.services.ecs.core.state.Claim;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.ArrayList;
import java.util.List;

/**
 * The free capacity of a container instance, adjusted for tasks that would start or stop. It is negative while more is
 * reserved than is free.
 */
final class FreeCapacity {
    private int cpuUnits;
    private int memoryMib;
    private int gpus;
    private final List<HostPort> taken = new ArrayList<>();

    private FreeCapacity(Worker worker) {
        Resources free = worker.free();
        cpuUnits = free.cpuUnits();
        memoryMib = free.memoryMib();
        gpus = worker.freeGpus().size();
        taken.addAll(worker.reservedPorts());
        taken.addAll(worker.usedPorts());
    }

    /**
     * What will be left for a task of a priority once those have stopped that are to stop. Room that is kept for tasks
     * that are as important counts as taken, also for those of its own group.
     *
     * @param alive the tasks of the container instance that have not stopped
     */
    static FreeCapacity of(Worker worker, List<Task> alive, int priority, long nowMillis) {
        var room = new FreeCapacity(worker);
        alive.stream().filter(task -> !task.wanted()).forEach(task -> room.release(task.footprint()));
        for (Claim claim : worker.claims()) {
            if (nowMillis < claim.untilMillis() && priority <= claim.priority()) {
                room.take(claim.footprint());
            }
        }
        return room;
    }

    void take(Footprint footprint) {
        cpuUnits -= footprint.resources().cpuUnits();
        memoryMib -= footprint.resources().memoryMib();
        gpus -= footprint.gpus();
        taken.addAll(footprint.ports());
    }

    /** What a task has set aside is given back. */
    void release(Footprint footprint) {
        cpuUnits += footprint.resources().cpuUnits();
        memoryMib += footprint.resources().memoryMib();
        gpus += footprint.gpus();
        footprint.ports().forEach(taken::remove);
    }

    boolean fits(Footprint footprint) {
        return footprint.resources().cpuUnits() <= cpuUnits
                && footprint.resources().memoryMib() <= memoryMib
                && footprint.gpus() <= Math.max(0, gpus)
                && footprint.ports().stream().noneMatch(taken::contains);
    }
}
