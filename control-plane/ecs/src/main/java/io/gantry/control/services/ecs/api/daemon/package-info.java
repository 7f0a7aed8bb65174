/** The operations on managed daemons. */
@NullMarked
package io.gantry.control.services.ecs.api.daemon;

import org.jspecify.annotations.NullMarked;
