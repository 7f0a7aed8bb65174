/**
 * Predicts the effects of a command. {@link io.gantry.control.services.ecs.core.dryrun.DryRun} applies it to a copy of
 * the state and runs the real planner, reconciler and transitions against simulated agents. The stored state is not
 * changed.
 */
@NullMarked
package io.gantry.control.services.ecs.core.dryrun;

import org.jspecify.annotations.NullMarked;
