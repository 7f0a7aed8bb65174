/** Recommends task sizes and a number of workers from measured use; pure. */
@NullMarked
package io.gantry.control.services.ecs.core.advice;

import org.jspecify.annotations.NullMarked;
