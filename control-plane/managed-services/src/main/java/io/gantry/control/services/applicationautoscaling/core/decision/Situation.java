package io.gantry.control.services.applicationautoscaling.core.decision;

/**
 * What a decision knows of a service, apart from its policies.
 *
 * @param mayScaleIn false while scale-in is suspended or a deployment is in progress
 */
public record Situation(
        long nowMillis,
        int min,
        int max,
        int desired,
        boolean mayScaleOut,
        boolean mayScaleIn,
        Traffic traffic,
        TaskHistory tasks,
        Change last) {
    /** What the load balancer knows of a service that it holds requests for. */
    public enum Traffic {
        /** No balancer holds requests for the service. */
        UNKNOWN,
        /** No request arrived during the scale-in window. */
        IDLE,
        ACTIVE,
        /** Requests wait for a task. */
        HELD
    }
}
