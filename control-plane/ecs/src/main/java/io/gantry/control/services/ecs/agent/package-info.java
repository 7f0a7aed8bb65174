/**
 * The agents' sockets on this node. A {@link io.gantry.control.services.ecs.agent.WorkerSession} keeps what it has told
 * its agent and sends the difference whenever the state says something else;
 * {@link io.gantry.control.services.ecs.agent.Sessions} knows them all.
 */
@NullMarked
package io.gantry.control.services.ecs.agent;

import org.jspecify.annotations.NullMarked;
