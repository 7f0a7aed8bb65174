/** Selects the EBS volume of a task, and the worker that can provide it. */
@NullMarked
package io.gantry.control.services.ecs.core.volume;

import org.jspecify.annotations.NullMarked;
