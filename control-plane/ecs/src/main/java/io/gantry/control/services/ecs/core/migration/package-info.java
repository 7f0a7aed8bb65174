/** Converts the rows of ECS that earlier releases stored. It runs in apply. */
@NullMarked
package io.gantry.control.services.ecs.core.migration;

import org.jspecify.annotations.NullMarked;
