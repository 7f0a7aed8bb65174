/** The faults of a simulation and their injection. */
@NullMarked
package io.gantry.simulator.fault;

import org.jspecify.annotations.NullMarked;
