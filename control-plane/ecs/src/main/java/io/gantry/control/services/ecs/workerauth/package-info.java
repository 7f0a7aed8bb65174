/** Authenticates workers' keys and limits each to its own container instance and tasks. */
@NullMarked
package io.gantry.control.services.ecs.workerauth;

import org.jspecify.annotations.NullMarked;
