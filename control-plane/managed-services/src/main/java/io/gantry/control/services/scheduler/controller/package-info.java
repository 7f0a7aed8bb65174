/** Fires schedules. */
@NullMarked
package io.gantry.control.services.scheduler.controller;

import org.jspecify.annotations.NullMarked;
