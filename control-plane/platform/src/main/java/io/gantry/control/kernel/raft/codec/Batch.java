package io.gantry.control.kernel.raft.codec;

import java.util.UUID;

/**
 * By which a batch is known again when it is offered more than once.
 *
 * @param carrier who brings it, one batch at a time
 * @param call number of the batch; later ones have greater numbers
 */
public record Batch(UUID carrier, long call) {}
