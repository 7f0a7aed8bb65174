/** Sends the load, counts tasks, and computes figures from both. */
@NullMarked
package io.gantry.launcher.lab.load;

import org.jspecify.annotations.NullMarked;
