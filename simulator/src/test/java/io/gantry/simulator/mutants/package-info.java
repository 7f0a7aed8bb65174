/**
 * Proves that what the simulator watches can fail: it makes deliberate mistakes in the code of nodes, workers and the
 * simulated log, one at a time, and runs seeds until an invariant complains. The mistakes are in {@code mutants.txt};
 * {@link io.gantry.simulator.mutants.MutantsTest} is where to begin.
 */
@NullMarked
package io.gantry.simulator.mutants;

import org.jspecify.annotations.NullMarked;
