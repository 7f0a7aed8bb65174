/** The operations that run, stop, describe and protect tasks, and ExecuteCommand. */
@NullMarked
package io.gantry.control.services.ecs.api.task;

import org.jspecify.annotations.NullMarked;
