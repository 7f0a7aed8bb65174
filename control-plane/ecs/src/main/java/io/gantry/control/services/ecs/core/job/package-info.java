/**
 * Plans the placement of waiting tasks. The leader runs {@link io.gantry.control.services.ecs.core.job.JobPlanner} when
 * tasks arrive or capacity is freed; its proposals are validated at apply.
 */
@NullMarked
package io.gantry.control.services.ecs.core.job;

import org.jspecify.annotations.NullMarked;
