/** The operations of Scheduler. */
@NullMarked
package io.gantry.control.services.scheduler.api;

import org.jspecify.annotations.NullMarked;
