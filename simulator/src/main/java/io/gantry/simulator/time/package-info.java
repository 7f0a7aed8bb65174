/**
 * Virtual time: an agenda of everything that is going to happen, machines with clocks of their own, programs that run,
 * pause and die, and code that waits.
 */
@NullMarked
package io.gantry.simulator.time;

import org.jspecify.annotations.NullMarked;
