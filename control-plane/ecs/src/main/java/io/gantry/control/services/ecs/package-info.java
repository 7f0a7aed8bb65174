/** Amazon ECS. Start with {@code EcsModule}; its state is declared in {@code EcsState}. */
@NullMarked
package io.gantry.control.services.ecs;

import org.jspecify.annotations.NullMarked;
