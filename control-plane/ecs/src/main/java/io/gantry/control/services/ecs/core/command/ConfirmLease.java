package io.gantry.control.services.ecs.core.command;

import io.gantry.common.model.TaskId;
import io.gantry.control.kernel.state.Command;

/**
 * Records that a worker holds the lease that was requested for one of its running tasks.
 *
 * @param request as in the task's {@code DisconnectPolicy}
 * @param session in which the worker confirmed it
 */
public record ConfirmLease(TaskId task, long request, long session) implements Command {}
