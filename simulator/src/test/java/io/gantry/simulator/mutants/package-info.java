/**
 * Shows that the simulator's invariants can fail: it mutates the code of nodes, workers and the simulated log, one bug
 * at a time, and runs seeds until an invariant fails. The mutants are in {@code mutants.txt};
 * {@link io.gantry.simulator.mutants.MutantsTest} is the entry point.
 */
@NullMarked
package io.gantry.simulator.mutants;

import org.jspecify.annotations.NullMarked;
