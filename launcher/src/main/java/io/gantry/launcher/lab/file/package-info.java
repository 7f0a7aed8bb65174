/** Reads the keys of an experiment file; pure. */
@NullMarked
package io.gantry.launcher.lab.file;

import org.jspecify.annotations.NullMarked;
