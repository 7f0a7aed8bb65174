package io.gantry.simulator.node;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsTask;
import io.gantry.simulator.time.Program;
import io.gantry.worker.WorkerLogic;
import io.gantry.worker.core.ContainerKey;
import java.util.function.Consumer;

/** The volumes of a worker's machine, and the programs that keep data on them. */
public interface MachineVolumes {
    /** For a machine without volumes. */
    MachineVolumes NONE = new MachineVolumes() {};

    /** A process of the worker is about to begin. */
    default void workerStarted(WorkerLogic worker, Program program) {}

    /** Waits until a task has its volumes, or cannot get them. Neither is called if the worker dies first. */
    default void mount(String taskArn, Runnable mounted, Consumer<String> failed) {
        mounted.run();
    }

    default void containerStarted(ContainerKey key, AcsTask task, AcsContainer spec) {}

    default void containerEnded(ContainerKey key) {}
}
