/** CloudWatch metrics, alarms and dashboards. Start with {@link CloudWatchModule}. */
@NullMarked
package io.gantry.control.services.cloudwatch;

import org.jspecify.annotations.NullMarked;
