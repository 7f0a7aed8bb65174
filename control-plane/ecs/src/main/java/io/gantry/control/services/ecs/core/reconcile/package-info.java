/**
 * Plans the next step of a service. {@link io.gantry.control.services.ecs.core.reconcile.Reconciler} compares its
 * desired and actual tasks and proposes the step; {@link io.gantry.control.services.ecs.core.reconcile.ServiceTasks}
 * groups the tasks for both the proposal and its validation.
 */
@NullMarked
package io.gantry.control.services.ecs.core.reconcile;

import org.jspecify.annotations.NullMarked;
