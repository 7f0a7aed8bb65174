package io.gantry.control.services.ecs.core.command;

import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.ecs.core.state.ServiceKey;

/** Ends the pause after a service's failed starts, because their cause may be gone. */
public record ResumeStarts(ServiceKey service) implements Command {}
