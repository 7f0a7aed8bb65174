/** Faults that end tasks: a kill, the loss of a worker or zone, a spot interruption. */
@NullMarked
package io.gantry.launcher.lab.kinds;

import org.jspecify.annotations.NullMarked;
