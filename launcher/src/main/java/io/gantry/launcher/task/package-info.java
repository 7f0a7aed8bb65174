/** Commands that show tasks, their logs and events, or run a program in them. */
@NullMarked
package io.gantry.launcher.task;

import org.jspecify.annotations.NullMarked;
