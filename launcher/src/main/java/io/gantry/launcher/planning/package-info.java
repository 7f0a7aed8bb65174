/** Commands that explain or predict what the scheduler does. */
@NullMarked
package io.gantry.launcher.planning;

import org.jspecify.annotations.NullMarked;
