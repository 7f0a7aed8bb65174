/** Metric and composite alarms. Start with {@link AlarmModule}. */
@NullMarked
package io.gantry.control.services.cloudwatch.alarm;

import org.jspecify.annotations.NullMarked;
