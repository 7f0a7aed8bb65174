package io.gantry.control.services.autoscaling.core;

import io.gantry.common.model.Resources;

/**
 * An instance of a group.
 *
 * @param sinceMillis when it entered its phase
 * @param activityId the activity of its launch or, later, its termination
 */
public record Machine(
        String id, MachineSpec spec, Phase phase, long sinceMillis, boolean protectedFromScaleIn, String activityId) {
    /** The attribute of a container instance that names its group. */
    public static final String GROUP_ATTRIBUTE = "gantry.auto-scaling-group";

    /** A machine only moves forward through these. */
    public enum Phase {
        LAUNCHING,
        JOINING,
        /** It runs, and its cluster did not exist at {@code sinceMillis}. */
        AWAITING_CLUSTER,
        IN_SERVICE,
        DRAINING,
        TERMINATING
    }

    /** Whether it counts towards the desired capacity. */
    public boolean active() {
        return phase != Phase.DRAINING && phase != Phase.TERMINATING;
    }

    public Resources size() {
        return spec.size();
    }

    Machine entering(Phase next, long nowMillis, String activity) {
        return new Machine(id, spec, next, nowMillis, protectedFromScaleIn, activity);
    }

    public Machine withProtection(boolean protect) {
        return new Machine(id, spec, phase, sinceMillis, protect, activityId);
    }
}
