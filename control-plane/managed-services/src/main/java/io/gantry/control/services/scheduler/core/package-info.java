/** Schedules and their groups. Pure. */
@NullMarked
package io.gantry.control.services.scheduler.core;

import org.jspecify.annotations.NullMarked;
