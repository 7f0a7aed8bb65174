package io.gantry.control.services.ecs.core.command;

import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Command;
import org.jspecify.annotations.Nullable;

/**
 * Records whether an agent reports its container instance as impaired.
 *
 * @param reason null if it has recovered
 */
public record SetImpairment(WorkerId worker, @Nullable String reason) implements Command {}
