/** The resource types of ECS. Start with {@code EcsTypes}. */
@NullMarked
package io.gantry.control.services.cloudformation.types.ecs;

import org.jspecify.annotations.NullMarked;
