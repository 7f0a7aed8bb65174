/**
 * Runs whole installations in virtual time, injects faults and checks invariants. A seed determines each run, so it can
 * be replayed exactly.
 */
@NullMarked
package io.gantry.simulator;

import org.jspecify.annotations.NullMarked;
