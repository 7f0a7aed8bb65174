/** Commands that start, stop and show the installation on this machine. */
@NullMarked
package io.gantry.launcher.lifecycle;

import org.jspecify.annotations.NullMarked;
