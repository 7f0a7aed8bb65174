/** The operations on container instances, including those that agents call. */
@NullMarked
package io.gantry.control.services.ecs.api.instance;

import org.jspecify.annotations.NullMarked;
