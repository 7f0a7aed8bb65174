package io.gantry.control.services.ecs.core.command;

import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Command;

/**
 * Acts on the first seconds of a worker's silence. Stale if it has connected since.
 *
 * @param session the latest, which is over
 */
public record SuspectWorker(WorkerId worker, long session) implements Command {}
