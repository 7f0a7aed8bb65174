package io.gantry.control.services.ecs.core.rollout;

import io.gantry.control.services.ecs.core.state.Staging;

/** Reports whether the traffic weights that {@link Staging} stores are in effect. */
public interface Traffic {

    /** Nothing routes to the tasks, so the weights are only recorded and apply at once. */
    Traffic HEADLESS = (_, _) -> true;

    /** How long the data planes of a load balancer get to apply new weights. */
    long SETTLE_MILLIS = 2_000;

    /** Listener rules carry the weights. */
    Traffic BALANCED = (staging, now) -> now >= staging.sinceMillis() + SETTLE_MILLIS;

    /** Whether traffic goes by now as the weights say. */
    boolean hasSettled(Staging staging, long nowMillis);
}
