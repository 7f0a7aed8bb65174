/** The operations on alarms. */
@NullMarked
package io.gantry.control.services.cloudwatch.alarm.api;

import org.jspecify.annotations.NullMarked;
