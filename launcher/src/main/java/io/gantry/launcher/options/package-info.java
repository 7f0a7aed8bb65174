/** Options that several commands share. */
@NullMarked
package io.gantry.launcher.options;

import org.jspecify.annotations.NullMarked;
