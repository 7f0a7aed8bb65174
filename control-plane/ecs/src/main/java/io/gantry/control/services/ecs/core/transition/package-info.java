/**
 * Applies ECS's commands and deadlines to the state, within {@link io.gantry.control.kernel.state.Transitions}: a pure
 * function of the old state, a command and the entry's time. One package-private {@code …Edits} class per area keeps
 * rows, counters and indexes consistent.
 */
@NullMarked
package io.gantry.control.services.ecs.core.transition;

import org.jspecify.annotations.NullMarked;
