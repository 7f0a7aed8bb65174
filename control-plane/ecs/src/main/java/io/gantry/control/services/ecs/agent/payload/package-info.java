/** Renders what an agent needs to start a task. The entry is {@code Payloads}. */
@NullMarked
package io.gantry.control.services.ecs.agent.payload;

import org.jspecify.annotations.NullMarked;
