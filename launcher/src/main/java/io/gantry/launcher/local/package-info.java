/** The installation on this machine: its files and processes. */
@NullMarked
package io.gantry.launcher.local;

import org.jspecify.annotations.NullMarked;
