/** How services record and read CloudWatch metrics. Start with {@link NodeMetrics}. */
@NullMarked
package io.gantry.control.aws.metric;

import org.jspecify.annotations.NullMarked;
