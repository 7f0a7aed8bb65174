/** The result of an experiment; pure. */
@NullMarked
package io.gantry.launcher.lab.result;

import org.jspecify.annotations.NullMarked;
