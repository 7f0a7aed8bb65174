package io.gantry.control.services.ecs.core.state;

import io.gantry.control.kernel.state.Interned;
import org.jspecify.annotations.Nullable;

/**
 * The capacity provider, platform version and rebalancing flag that a task was placed with.
 *
 * @param provider name of the capacity provider that a strategy chose; null without strategy
 * @param platformVersion of Fargate, such as 1.4.0; null elsewhere
 * @param balancing whether it was started beyond the desired count so that one in another zone can go
 */
public record Provision(@Nullable String provider, @Nullable String platformVersion, boolean balancing)
        implements Interned {

    /** What tasks of a plain launch type have. */
    public static final Provision NONE = new Provision(null, null, false);
}
