/** The kinds of faults in an experiment file, and the FIS actions that they become. */
@NullMarked
package io.gantry.launcher.lab.kinds;

import org.jspecify.annotations.NullMarked;
