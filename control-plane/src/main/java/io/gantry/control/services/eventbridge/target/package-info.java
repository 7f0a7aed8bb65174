/** Validates and invokes the targets of rules and schedules. */
@NullMarked
package io.gantry.control.services.eventbridge.target;

import org.jspecify.annotations.NullMarked;
