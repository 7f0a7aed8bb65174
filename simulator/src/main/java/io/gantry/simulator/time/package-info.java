/**
 * Virtual time: the event queue, machines with their own clocks, programs that run, pause and die, and coroutines for
 * blocking code.
 */
@NullMarked
package io.gantry.simulator.time;

import org.jspecify.annotations.NullMarked;
