package io.gantry.control.services.ecs.core.command;

import io.gantry.common.model.TaskId;
import io.gantry.control.kernel.state.Command;

/** Lets a draining task stop, because its worker has found it without connections. */
public record EndServiceConnectDrain(TaskId task) implements Command {}
