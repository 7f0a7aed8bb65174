/** Derives the CloudWatch metrics of ECS from telemetry and state. Start with {@link TaskMetrics}. */
@NullMarked
package io.gantry.control.services.ecs.metric;

import org.jspecify.annotations.NullMarked;
