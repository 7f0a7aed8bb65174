/** Presents the result of an experiment: as an HTML file, and stored for the console. */
@NullMarked
package io.gantry.launcher.lab.report;

import org.jspecify.annotations.NullMarked;
