/** {@code gantry doctor}, and the findings of the host checks in other commands. */
@NullMarked
package io.gantry.launcher.doctor;

import org.jspecify.annotations.NullMarked;
