/**
 * Models launch types and capacity providers as pools of workers.
 * {@link io.gantry.control.services.ecs.core.capacity.Capacity} selects the workers that may run a task, and
 * {@link io.gantry.control.services.ecs.core.capacity.Split} divides tasks among the providers of a strategy. Planning
 * and validation at apply share both.
 */
@NullMarked
package io.gantry.control.services.ecs.core.capacity;

import org.jspecify.annotations.NullMarked;
