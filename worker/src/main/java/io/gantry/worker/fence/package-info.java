/**
 * Fences tasks that may be replaced elsewhere. {@link io.gantry.worker.fence.Fence} keeps this worker's lease and
 * starts a guard, a separate process that kills containers whose lease has expired even while the worker is paused,
 * killed or busy. Time is the machine's uptime, which includes suspension and cannot be set.
 */
@NullMarked
package io.gantry.worker.fence;

import org.jspecify.annotations.NullMarked;
