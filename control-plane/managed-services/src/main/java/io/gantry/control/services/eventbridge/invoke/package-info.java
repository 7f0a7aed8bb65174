/** Validates and invokes the targets of rules and schedules. */
@NullMarked
package io.gantry.control.services.eventbridge.invoke;

import org.jspecify.annotations.NullMarked;
