/**
 * The replicated log of a simulation: the real apply logic on a simple model of Raft instead of Ratis, with disks that
 * lose writes that were not fsynced.
 */
@NullMarked
package io.gantry.simulator.log;

import org.jspecify.annotations.NullMarked;
