/**
 * Defines the ECS commands of the replicated log, and their replies. Times, ids and choices are fixed before a command
 * is proposed and travel inside it. Start with {@link io.gantry.control.kernel.state.Command}.
 */
@NullMarked
package io.gantry.control.services.ecs.core.command;

import org.jspecify.annotations.NullMarked;
