/**
 * Runs whole installations in virtual time, with everything that can go wrong, and looks whether what must hold does.
 * Each run follows from a seed and can be repeated to the last event.
 */
@NullMarked
package io.gantry.simulator;

import org.jspecify.annotations.NullMarked;
