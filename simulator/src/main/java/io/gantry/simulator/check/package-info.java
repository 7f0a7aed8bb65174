/**
 * What must hold whatever happens, worked out from scratch: neither an error of the control plane nor one of these
 * checks alone goes unnoticed.
 */
@NullMarked
package io.gantry.simulator.check;

import org.jspecify.annotations.NullMarked;
