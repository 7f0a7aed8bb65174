/**
 * What ECS would tell in events, found by comparing the state before a command with the state after it: all nodes find
 * the same. Begin with {@link io.gantry.control.services.ecs.core.event.EventDeriver}.
 */
@NullMarked
package io.gantry.control.services.ecs.core.event;

import org.jspecify.annotations.NullMarked;
