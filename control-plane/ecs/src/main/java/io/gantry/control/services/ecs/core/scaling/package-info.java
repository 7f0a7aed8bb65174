/** Managed scaling, termination protection and draining; pure. */
@NullMarked
package io.gantry.control.services.ecs.core.scaling;

import org.jspecify.annotations.NullMarked;
