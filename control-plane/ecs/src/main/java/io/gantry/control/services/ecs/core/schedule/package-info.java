/**
 * Places tasks on container instances. {@link io.gantry.control.services.ecs.core.schedule.Planner} turns a demand into
 * a plan: it filters instances by the task's needs and constraints, and ranks the rest by strategies. Plans are
 * proposals: apply validates them again with {@link io.gantry.control.services.ecs.core.schedule.Fit}.
 */
@NullMarked
package io.gantry.control.services.ecs.core.schedule;

import org.jspecify.annotations.NullMarked;
