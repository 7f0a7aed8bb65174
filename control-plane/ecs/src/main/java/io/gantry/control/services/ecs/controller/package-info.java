/**
 * What the leader proposes by itself: the next steps of services, the passing of deadlines, the end of sessions whose
 * node is gone. {@link io.gantry.control.kernel.leader.ControllerRunner} is a step machine that runs on every node and
 * acts on the one that leads.
 */
@NullMarked
package io.gantry.control.services.ecs.controller;

import org.jspecify.annotations.NullMarked;
