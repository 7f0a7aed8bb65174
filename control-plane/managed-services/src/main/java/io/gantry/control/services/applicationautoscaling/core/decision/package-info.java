/** Decides a service's desired count from its metrics; pure. */
@NullMarked
package io.gantry.control.services.applicationautoscaling.core.decision;

import org.jspecify.annotations.NullMarked;
