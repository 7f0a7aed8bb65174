/**
 * Checks a worker's machine. {@link io.gantry.worker.doctor.HostChecks} has the checks that {@code gantry doctor} also
 * runs, and {@link io.gantry.worker.doctor.CheckRounds} repeats them.
 */
@NullMarked
package io.gantry.worker.doctor;

import org.jspecify.annotations.NullMarked;
