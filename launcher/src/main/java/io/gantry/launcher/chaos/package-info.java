/** Faults in the control plane and its workers. */
@NullMarked
package io.gantry.launcher.chaos;

import org.jspecify.annotations.NullMarked;
