package io.gantry.control.services.ecs.core.state;

import org.jspecify.annotations.Nullable;

/**
 * The state of the worst of a task's load balancer targets.
 *
 * @param groupArn the target group of that target; null if all are healthy or draining
 * @param port the port of that target
 * @param reason why it is not healthy
 */
public record TaskTargets(
        TaskTargets.State state,
        @Nullable String groupArn,
        int port,
        @Nullable String reason) {
    public static final TaskTargets HEALTHY = new TaskTargets(State.HEALTHY, null, 0, null);
    public static final TaskTargets DRAINING = new TaskTargets(State.DRAINING, null, 0, null);

    /** From best to worst. Only the targets of a task that should stop count as draining. */
    public enum State {
        HEALTHY,
        INITIAL,
        UNHEALTHY,
        DRAINING
    }

    /** Describes a target that is initial or unhealthy, as ECS's service events do. */
    public String describe() {
        return "(port %d) is %s in (target-group %s) due to (reason %s)."
                .formatted(port, state == State.UNHEALTHY ? "unhealthy" : "not yet healthy", groupArn, reason);
    }
}
