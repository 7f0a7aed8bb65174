/**
 * Configures the throttling of ECS requests. {@link io.gantry.control.services.ecs.core.gate.Throttling} holds a limit
 * for each {@link io.gantry.control.services.ecs.core.gate.ActionClass}, which a
 * {@link io.gantry.control.aws.core.Bucket} enforces.
 */
@NullMarked
package io.gantry.control.services.ecs.core.gate;

import org.jspecify.annotations.NullMarked;
