/** Runs the programs that provide machines. */
@NullMarked
package io.gantry.control.machines;

import org.jspecify.annotations.NullMarked;
