/**
 * Derives ECS events by comparing the states before and after a command, so that all nodes derive the same ones. Start
 * with {@link io.gantry.control.services.ecs.core.event.EventDeriver}.
 */
@NullMarked
package io.gantry.control.services.ecs.core.event;

import org.jspecify.annotations.NullMarked;
