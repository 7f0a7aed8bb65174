package io.gantry.common.fault;

import org.jspecify.annotations.Nullable;

/**
 * A fault that a worker is to inject once.
 *
 * @param taskArn null for a fault of the whole worker
 * @param remainingMillis the first message sets the worker's deadline, and later ones cannot extend it; 0 ends the
 *     fault
 */
public record DesiredFault(String id, @Nullable String taskArn, FaultSpec spec, long remainingMillis) {}
