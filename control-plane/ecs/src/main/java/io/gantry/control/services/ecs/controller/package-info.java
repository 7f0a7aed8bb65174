/**
 * Runs the leader's control loops for ECS: they reconcile services, jobs, hooks and balancers, and detect dead sessions
 * and lost workers. {@link io.gantry.control.kernel.leader.ControllerRunner} runs on every node and starts them on the
 * leader.
 */
@NullMarked
package io.gantry.control.services.ecs.controller;

import org.jspecify.annotations.NullMarked;
