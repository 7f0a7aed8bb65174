/**
 * Serves the sockets of the agents that are connected to this node. A
 * {@link io.gantry.control.services.ecs.agent.WorkerSession} remembers what it has sent its agent, and sends the
 * difference when the state changes; {@link io.gantry.control.services.ecs.agent.Sessions} holds all sessions.
 */
@NullMarked
package io.gantry.control.services.ecs.agent;

import org.jspecify.annotations.NullMarked;
