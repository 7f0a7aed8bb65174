package io.gantry.control.services.ecs.core.rollout;

import io.gantry.control.services.ecs.core.state.Staging;

/**
 * How traffic moves from one revision to another. The weights that there should be are in {@link Staging}; whoever
 * carries them out looks at them again after each change.
 */
public interface Traffic {

    /** Nobody stands before the tasks: the weights are recorded, and hold at once. */
    Traffic HEADLESS = (_, _) -> true;

    /** How long the data planes of a load balancer get to apply new weights. */
    long SETTLE_MILLIS = 2_000;

    /** Listener rules carry the weights. */
    Traffic BALANCED = (staging, now) -> now >= staging.sinceMillis() + SETTLE_MILLIS;

    /** Whether traffic goes by now as the weights say. */
    boolean hasSettled(Staging staging, long nowMillis);
}
