/** Tables, times and error messages for a terminal. */
@NullMarked
package io.gantry.launcher.text;

import org.jspecify.annotations.NullMarked;
