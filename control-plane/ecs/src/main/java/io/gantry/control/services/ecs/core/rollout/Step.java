package io.gantry.control.services.ecs.core.rollout;

import io.gantry.control.services.ecs.core.state.Staging;

/** The next action of a staged deployment. */
public sealed interface Step {

    /** Waits until something changes. */
    record Stay() implements Step {}

    /** Moves to another stage, phase or hook status. */
    record Go(Staging staging) implements Step {}

    /** Fails the deployment, which rolls back unless it already does. */
    record Fail(String reason) implements Step {}

    /** Completes the deployment or its rollback. */
    record Finish() implements Step {}
}
