package io.gantry.control.services.ecs.stream;

import io.gantry.common.acs.AcsMessage.GantryStreamMessage;
import io.gantry.common.model.WorkerId;

/**
 * Sends a message to a worker through the node that holds its connection. There is no acknowledgement, so a caller that
 * expects a reaction needs a timeout.
 */
@FunctionalInterface
public interface WorkerMessenger {

    /** Blocks shortly; false if the worker is not connected here and other nodes are out of reach. */
    boolean send(WorkerId worker, GantryStreamMessage message);
}
