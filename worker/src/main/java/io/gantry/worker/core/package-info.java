/**
 * The worker's task logic, as a pure function. {@link io.gantry.worker.core.Agent} turns a state and an event into a
 * new state and the actions to execute; it reads no clock, does no I/O and holds no state. Everything that must survive
 * a restart is in {@link io.gantry.worker.core.LocalTask}.
 */
@NullMarked
package io.gantry.worker.core;

import org.jspecify.annotations.NullMarked;
