package io.gantry.control.services.autoscaling.core;

import io.gantry.control.kernel.state.State;
import java.util.Map;

/**
 * What ECS knows of a machine that has a worker's key.
 *
 * @param tasks those that have not stopped, without those of daemons
 * @param drained whether termination need not wait for it any longer
 */
public record MachineStatus(Health health, int tasks, boolean drained) {
    /** The state of its container instance. */
    public enum Health {
        UNREGISTERED,
        /** It cannot register, because its cluster does not exist. */
        NO_CLUSTER,
        HEALTHY,
        INTERRUPTED,
        LOST
    }

    /** Supplies the status of a group's machines, by id. */
    public interface Source {
        Map<String, MachineStatus> of(State state, StoredGroup group);
    }
}
