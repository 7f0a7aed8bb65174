/**
 * The replicated log of a simulation: what real nodes do with its entries, on a plain model of Raft instead of Ratis,
 * with disks that forget what was not forced to them.
 */
@NullMarked
package io.gantry.simulator.log;

import org.jspecify.annotations.NullMarked;
