/** The operations on metrics. Start with {@link MetricReads}. */
@NullMarked
package io.gantry.control.services.cloudwatch.metric;

import org.jspecify.annotations.NullMarked;
