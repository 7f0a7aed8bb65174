/**
 * The operations of the ECS API. Handlers run on virtual threads and read top to bottom: validate the request, commit a
 * command, describe the result. Start with {@link io.gantry.control.services.ecs.api.EcsApi}.
 */
@NullMarked
package io.gantry.control.services.ecs.api;

import org.jspecify.annotations.NullMarked;
