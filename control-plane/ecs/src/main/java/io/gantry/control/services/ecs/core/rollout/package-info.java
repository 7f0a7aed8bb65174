/**
 * Decides the outcome of service deployments: the circuit breaker, and the stages of blue/green, linear and canary
 * deployments. Everything here is a pure function of rows; {@code core.transition} applies the results. Start with
 * {@link io.gantry.control.services.ecs.core.rollout.Breaker}.
 */
@NullMarked
package io.gantry.control.services.ecs.core.rollout;

import org.jspecify.annotations.NullMarked;
