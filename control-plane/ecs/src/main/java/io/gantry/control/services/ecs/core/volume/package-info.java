/** The EBS volumes of tasks and services: which volume a task gets, and on which worker. */
@NullMarked
package io.gantry.control.services.ecs.core.volume;

import org.jspecify.annotations.NullMarked;
