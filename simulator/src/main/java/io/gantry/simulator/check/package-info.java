/**
 * The invariants of a run, computed independently of the control plane's code, so that a bug in either one shows as a
 * mismatch.
 */
@NullMarked
package io.gantry.simulator.check;

import org.jspecify.annotations.NullMarked;
